//! Describes canonical pairs and mutual choices.

use super::mutual_choice::Matching;
use super::spec::{CanonicalPair, MutualChoice};
use super::{canonical, checks, mutual_choice};
use crate::attachment::kind::{
    Advice, ColumnTexts, Consent, Derived, Engine, Hooks, Kind, Loss, Shape, Unseen,
};
use crate::attachment::literal::text_array;
use crate::attachment::names::Names;
use crate::attachment::problem::Check;
use crate::attachment::table::Table;
use crate::attachment::trigger::Definition;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::quote_literal;
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

impl Kind for CanonicalPair {
    fn engine() -> &'static Engine {
        static ENGINE: Engine =
            Engine::of::<CanonicalPair>("canonical pair", &["canonicalize_pair"]);
        &ENGINE
    }

    /// Row triggers fire in the order of their names. This one comes last, so that no other changes the pair after it.
    fn triggers(&self) -> Vec<Definition> {
        let events = "BEFORE INSERT OR UPDATE";
        vec![Definition::per_row(
            "zz_canonicalize_pair",
            events,
            "canonicalize_pair",
        )]
    }

    fn names(&mut self, names: &mut Names) {
        names.own_column(&mut self.low);
        names.own_column(&mut self.high);
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        checks::pair(check, self)
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("drop_canonical_pair({})", table.literal())
    }
}

impl Hooks for CanonicalPair {
    fn create_call(&self, table: &Table) -> Option<String> {
        let [low, high] = [&self.low, &self.high].map(|column| quote_literal(column));
        Some(format!(
            "create_canonical_pair({}, {low}, {high})",
            table.literal()
        ))
    }

    /// The CHECK and NOT NULL belong to the former columns, and the rows may be out of order.
    fn adopt_columns(&self, table: &Table, former: &[(Oid, i16)]) -> Result<(), String> {
        let former: Vec<_> = former.iter().map(|(_, number)| *number).collect();
        let order = || {
            canonical::drop_check(table.oid, former);
            canonical::create(table.oid, self);
        };
        attempt_unless_locked(|| as_owner(table.owner, order))
    }
}

impl Kind for MutualChoice {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            names_bare_tables: true,
            creates: &[Shape("", &["low_yes", "high_yes"])],
            ..Engine::of::<MutualChoice>("mutual choice", &["maintain_mutual_choice"])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<Definition> {
        Definition::around_all_writes("maintain_mutual_choice")
    }

    fn names(&mut self, names: &mut Names) {
        let matches = names.beside(&mut self.schema, &mut self.matches);
        let mut match_scope = self.match_scope.take().unwrap_or(self.scope.clone());
        let own = [&mut self.chooser, &mut self.target, &mut self.choice];
        for column in own.into_iter().chain(&mut self.scope) {
            names.own_column(column);
        }
        for column in [&mut self.low, &mut self.high]
            .into_iter()
            .chain(&mut match_scope)
        {
            names.column(matches, column);
        }
        self.match_scope = (match_scope != self.scope).then_some(match_scope);
        match self.side_schema {
            None => names.side_tables(&self.side_tables),
            Some(_) if names.is_creating => (),
            Some(_) => {
                names.beside(&mut self.side_schema, &mut self.side_tables[0]);
            }
        }
    }

    fn problems(&self, check: &mut Check) -> Option<()> {
        checks::choices(check, self)?;
        checks::matches(check, self)
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("drop_mutual_choice({})", table.literal())
    }
}

impl Hooks for MutualChoice {
    fn partner(&self, table: &Table) -> Option<Name> {
        Some(table.beside(&self.schema, &self.matches))
    }

    fn set_partner(&mut self, partner: &Name) {
        self.schema = Some(partner.schema.clone());
        self.matches.clone_from(&partner.relation);
    }

    fn create_call(&self, table: &Table) -> Option<String> {
        let names = [
            &self.chooser,
            &self.target,
            &self.choice,
            &self.label(table)?,
        ];
        Some(format!(
            "create_mutual_choice({}, {}, {})",
            table.literal(),
            text_array(&self.scope),
            names.map(|name| quote_literal(name)).join(", ")
        ))
    }

    fn label(&self, table: &Table) -> Option<String> {
        Some(table.beside(&self.schema, &self.matches).to_string())
    }

    fn advise_on_loss(&self, _table: &Table, _former: Option<&Table>) -> Advice {
        let caution =
            "its create call matches all pairs with two yeses, also those whose match has ended";
        let schema = self.side_schema.as_deref().map(quote_literal);
        Advice {
            caution: Some(caution.to_owned()),
            preparation: schema.map(|schema| {
                format!("SELECT set_config('community_core.side_schema', {schema}, false)")
            }),
            ..Advice::default()
        }
    }

    fn side_tables(&self) -> &[String] {
        match self.side_schema {
            None => &self.side_tables,
            Some(_) => &[],
        }
    }

    fn hides_rows_from(&self, column: &str) -> bool {
        self.target == column
    }

    fn derives(&self, choices: &Table) -> Vec<Derived> {
        let (source, matches) = (choices.oid, choices.beside(&self.schema, &self.matches));
        let matches = matches
            .find_table()
            .map(|table| Derived::Rows { table, source });
        let side = self.side(choices).map(|side| Derived::SideTable(side.oid));
        matches.into_iter().chain(side).collect()
    }

    fn owned_relations(&self, table: &Table) -> Vec<Oid> {
        let apart = self.side(table).filter(|_| self.side_schema.is_some());
        Vec::from_iter(apart.map(|side| side.oid))
    }

    /// Nothing binds a side table in another schema. People's choices must not stop making matches unnoticed.
    fn on_loss(&self, table: &Table) -> Loss {
        let has_matches = table.beside(&self.schema, &self.matches).find().is_some();
        if has_matches && self.side(table).is_none() {
            Loss::Suspend
        } else {
            Loss::Detach
        }
    }

    fn clean_up(&self, table: &Table) {
        if let Some(side) = self.side(table) {
            as_owner(table.owner, || side.drop_table());
        }
    }

    fn catch_up(&self, table: &Table, unseen: Unseen, _done: &mut Vec<Name>) {
        let matching = match unseen {
            Unseen::Values => Matching::New,
            _ => Matching::Nothing,
        };
        as_owner(table.owner, || mutual_choice::rebuild(table.oid, matching));
    }

    fn consents(&self, table: &Table, rows: ColumnTexts) -> Vec<Consent> {
        let action = format!("say yes in {}", table.name);
        let keys = mutual_choice::yes_keys(table, self, rows).into_iter();
        keys.map(|key| Consent {
            action: action.clone(),
            key,
        })
        .collect()
    }
}

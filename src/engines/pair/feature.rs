//! Describes canonical pairs and mutual choices.

use super::mutual_choice::Matching;
use super::spec::{CanonicalPair, MutualChoice};
use super::{canonical, checks, mutual_choice};
use crate::attachment::feature::{
    CascadeAction, ColumnTexts, Consent, DerivedData, Engine, FeatureHooks, FeatureSpec,
    LostRuleAdvice, RelationPattern, UnseenChange,
};
use crate::attachment::literal::text_array;
use crate::attachment::names::NameResolver;
use crate::attachment::problem::ProblemCollector;
use crate::attachment::table::Table;
use crate::attachment::trigger::TriggerDefinition;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

impl FeatureSpec for CanonicalPair {
    fn engine() -> &'static Engine {
        static ENGINE: Engine =
            Engine::of::<CanonicalPair>("canonical pair", &["canonicalize_pair"]);
        &ENGINE
    }

    /// Row triggers fire in the order of their names. This one comes last, so that no other changes the pair after it.
    fn triggers(&self) -> Vec<TriggerDefinition> {
        let events = "BEFORE INSERT OR UPDATE";
        vec![TriggerDefinition::per_row(
            "zz_canonicalize_pair",
            events,
            "canonicalize_pair",
        )]
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        names.own_column(&mut self.low);
        names.own_column(&mut self.high);
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        checks::pair(check, self)
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("drop_canonical_pair({})", table.literal())
    }
}

impl FeatureHooks for CanonicalPair {
    fn create_call(&self, table: &Table) -> Option<String> {
        let [low, high] = [&self.low, &self.high].map(|column| quote_literal(column));
        Some(format!(
            "create_canonical_pair({}, {low}, {high})",
            table.literal()
        ))
    }

    /// The CHECK and NOT NULL belong to the former columns, and the rows may be out of order.
    fn accept_replaced_columns(&self, table: &Table, former: &[(Oid, i16)]) -> Result<(), String> {
        let former: Vec<_> = former.iter().map(|(_, number)| *number).collect();
        let order = || {
            canonical::drop_check(table.oid, former);
            canonical::create(table.oid, self);
        };
        attempt_unless_locked(|| as_owner(table.owner, order))
    }
}

impl FeatureSpec for MutualChoice {
    fn engine() -> &'static Engine {
        static ENGINE: Engine = Engine {
            uses_tables_without_triggers: true,
            creates: &[RelationPattern("", &["low_yes", "high_yes"])],
            ..Engine::of::<MutualChoice>("mutual choice", &["maintain_mutual_choice"])
        };
        &ENGINE
    }

    fn triggers(&self) -> Vec<TriggerDefinition> {
        TriggerDefinition::around_all_writes("maintain_mutual_choice")
    }

    fn resolve_names(&mut self, names: &mut NameResolver) {
        let matches = names.table_in_schema(&mut self.schema, &mut self.matches);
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
                names.table_in_schema(&mut self.side_schema, &mut self.side_tables[0]);
            }
        }
    }

    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()> {
        checks::choices(check, self)?;
        checks::matches(check, self)
    }

    fn detach_call(&self, table: &Table) -> String {
        format!("drop_mutual_choice({})", table.literal())
    }
}

impl FeatureHooks for MutualChoice {
    fn partner_table(&self, table: &Table) -> Option<RelationName> {
        Some(table.name_in_schema(&self.schema, &self.matches))
    }

    fn set_partner_table(&mut self, partner: &RelationName) {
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
        Some(
            table
                .name_in_schema(&self.schema, &self.matches)
                .to_string(),
        )
    }

    fn advise_on_loss(&self, _table: &Table, _former: Option<&Table>) -> LostRuleAdvice {
        let caution =
            "its create call matches all pairs with two yeses, also those whose match has ended";
        let schema = self.side_schema.as_deref().map(quote_literal);
        LostRuleAdvice {
            caution: Some(caution.to_owned()),
            preparation: schema.map(|schema| {
                format!("SELECT set_config('community_core.side_schema', {schema}, false)")
            }),
            ..LostRuleAdvice::default()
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

    fn derived_data(&self, choices: &Table) -> Vec<DerivedData> {
        let source = choices.oid;
        let matches = choices.name_in_schema(&self.schema, &self.matches);
        let matches = matches
            .find_table()
            .map(|table| DerivedData::Rows { table, source });
        let side = self
            .side(choices)
            .map(|side| DerivedData::SideTable(side.oid));
        matches.into_iter().chain(side).collect()
    }

    fn owned_relations(&self, table: &Table) -> Vec<Oid> {
        match self.side(table) {
            Some(side) if self.side_schema.is_some() => vec![side.oid],
            _ => Vec::new(),
        }
    }

    /// Nothing binds a side table in another schema. People's choices must not stop making matches unnoticed.
    fn on_cascade(&self, table: &Table) -> CascadeAction {
        let has_matches = table
            .name_in_schema(&self.schema, &self.matches)
            .find()
            .is_some();
        if has_matches && self.side(table).is_none() {
            CascadeAction::Suspend
        } else {
            CascadeAction::Detach
        }
    }

    fn clean_up(&self, table: &Table) {
        if let Some(side) = self.side(table) {
            as_owner(table.owner, || side.drop_table());
        }
    }

    fn apply_unseen_change(
        &self,
        table: &Table,
        unseen: UnseenChange,
        _done: &mut Vec<RelationName>,
    ) {
        let matching = match unseen {
            UnseenChange::Values => Matching::New,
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

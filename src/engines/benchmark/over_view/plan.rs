//! Chooses the tables of a view that get a benchmark's triggers, or refuses the view because a
//! withdrawal could go unnoticed. A table is *tied* to a column that tells whom its rows affect.

use super::PersonView;
use super::effects::{Effect, Effects};
use super::ties::{TiedValue, Ties};
use crate::attachment::{check, table::Table};
use crate::engines::benchmark::objects::consent;
use crate::engines::benchmark::objects::name::with_settings;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::spec::{Link, Tie};
use crate::error::{self, ErrorReport, benchmark as errors};
use crate::pg::catalog::columns;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::{rewrite, table_lock};
use crate::pg::trees::view_query::{Relation, reader};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

/// The uses of tables in a view that is safe to publish.
pub struct WatchPlan {
    pub uses: Vec<TableUse>,
    /// The tables that a subquery groups by a linked key, so that each commit reads them whole.
    pub grouped_whole: BTreeSet<String>,
}

/// One occurrence of a table in the view. A self-join has two.
pub struct TableUse {
    pub table: Table,
    /// A trigger needs only one of these. Those without a link come first.
    pub ties: Vec<Tie>,
    pub can_withdraw: bool,
}

impl WatchPlan {
    /// Raises an error unless the view can be the target of a create call.
    pub fn for_create_call(target: &PersonView) -> WatchPlan {
        // Lock the view and its inner views, so that none is replaced after the analysis.
        let view = &target.view;
        for relation in rewrite::relations_of_view(view.oid) {
            if lookup::is_view(relation) {
                table_lock::lock_for_reading(relation);
            }
        }
        check::require_that(view.oid, |check| consent::check_view(check, view));

        let plan = WatchPlan::of(target).unwrap_or_else(|refusal| error::raise(*refusal));
        if as_owner(view.owner, || {
            with_settings(|| target.has_repeated_people())
        }) {
            error::raise(target.repeated_people_error());
        }
        plan
    }

    /// Analyzes the view from the catalog, without a lock.
    pub fn of(target: &PersonView) -> Result<WatchPlan, Box<ErrorReport>> {
        WatchPlan::without_index(target, None)
    }

    /// Analyzes the view as if `index` were dropped.
    pub fn without_index(
        target: &PersonView,
        index: Option<Oid>,
    ) -> Result<WatchPlan, Box<ErrorReport>> {
        let view = target.view.name.to_string();
        let query = reader::read(target.view.oid);
        let ties = Ties::of(&query, target.subject, index);
        let mut outputs = vec![(target.subject, Effect::Presence)];
        outputs.extend(target.consent.iter().map(|one| (*one, Effect::Consent)));
        outputs.extend(target.values.iter().map(|one| (*one, Effect::Value)));
        let effects = Effects::of(&ties, &outputs);

        if let Some(function) = effects.opaque_function {
            let find =
                || query::values::<String>("SELECT $1::regprocedure::text", &[function.into()]);
            return Err(errors::opaque_view(&view, &Snapshot::Latest.run(find).concat()).into());
        }

        let table_of = |column| {
            let table = query
                .origin(column)
                .and_then(|(oid, _)| RelationName::of(oid));
            table.map_or(view.clone(), |name| name.to_string())
        };
        let mut tables = Vec::new();
        let mut grouped_whole = BTreeSet::new();
        for (id, relation) in query.relations.iter().enumerate() {
            let effect = effects.of_relation(id);
            if effect == Effect::Nothing {
                continue;
            }
            if let Some(column) = ties.mixed_column(id) {
                return Err(errors::view_mixes_people(&view, &table_of(column)).into());
            }
            grouped_whole.extend(ties.grouped_link(id).map(table_of));
            if let Relation::Table(oid) = relation {
                tables.extend(Table::of(*oid).map(|table| (table, effect, ties.of_relation(id))));
            }
        }
        if tables.iter().all(|(.., tied)| tied.is_empty()) {
            return Err(errors::computed_subject(&view).into());
        }

        // The error reports only the first table that makes the view unsafe, so sort by cause. A
        // table that cannot have triggers, such as a materialized view, comes first, because it
        // also breaks the ties of the tables that are linked through it. Then a table that supplies
        // the consent precedes one that only a condition reads.
        tables.sort_by_key(|(table, effect, _)| (is_watchable(table), *effect != Effect::Consent));
        let mut uses = Vec::new();
        for (table, effect, tied) in tables {
            let usable = |(number, value): &(i16, TiedValue)| stored_tie(&table, *number, *value);
            let mut ties: Vec<_> = tied.iter().filter_map(usable).collect();
            ties.sort_by_key(|tie| tie.link.is_some());
            if ties.is_empty() && effect.can_withdraw() {
                return Err(refusal(&view, &table, effect).into());
            }
            uses.push(TableUse {
                table,
                ties,
                can_withdraw: effect.can_withdraw(),
            });
        }
        Ok(WatchPlan {
            uses,
            grouped_whole,
        })
    }

    /// Returns the ties of the triggers, by the OID of their table.
    pub fn triggers(&self) -> BTreeMap<u32, Vec<Tie>> {
        let mut all = BTreeMap::<u32, BTreeSet<Tie>>::new();
        for one in &self.uses {
            if let Some(tie) = one.ties.first() {
                all.entry(one.table.oid.into())
                    .or_default()
                    .insert(tie.clone());
            }
        }
        let as_list = |(table, ties): (u32, BTreeSet<Tie>)| (table, ties.into_iter().collect());
        all.into_iter().map(as_list).collect()
    }

    /// Returns the uses whose changes the existing triggers do not report. `ties_in` returns the
    /// ties of a table's triggers.
    pub fn unreported(&self, ties_in: impl Fn(Oid) -> Vec<Tie>) -> Vec<&TableUse> {
        let is_reported = |one: &TableUse| {
            let present = ties_in(one.table.oid);
            one.ties.iter().any(|tie| present.contains(tie))
        };
        self.uses.iter().filter(|one| !is_reported(one)).collect()
    }

    /// Lists the tables whose changes only a full refresh finds, or returns `None` if there are
    /// none.
    pub fn daily_tables(&self, ties_in: impl Fn(Oid) -> Vec<Tie>) -> Option<String> {
        let unreported = self.unreported(ties_in).into_iter();
        let names: BTreeSet<_> = unreported.map(|one| one.table.name.to_string()).collect();
        names
            .into_iter()
            .reduce(|all, next| format!("{all}, {next}"))
    }
}

fn refusal(view: &str, table: &Table, effect: Effect) -> ErrorReport {
    let name = table.name.to_string();
    if !is_watchable(table) {
        errors::unwatchable_table(view, &name)
    } else if effect == Effect::Consent {
        errors::untied_consent(view, &name)
    } else {
        errors::untied_condition(view, &name)
    }
}

/// A materialized view or a foreign table changes without triggers. A write to an inheritance child
/// does not fire those of its parent.
fn is_watchable(table: &Table) -> bool {
    lookup::is_table(table.oid) && !table.inherits()
}

/// Returns the tie as a trigger's argument stores it, or `None` if a trigger cannot use it.
fn stored_tie(table: &Table, number: i16, value: TiedValue) -> Option<Tie> {
    let link = match value {
        TiedValue::PersonId => None,
        TiedValue::LinkKey { table, key, person } => {
            let table = Table::of(table)?;
            Some(Link {
                key: readable_id(&table, key)?,
                person: readable_id(&table, person)?,
                table: table.name.to_string(),
            })
        }
    };
    let column = readable_id(table, number)?;
    Some(Tie { column, link })
}

/// Returns the column's name if a trigger can read an id from it.
fn readable_id(table: &Table, number: i16) -> Option<String> {
    let column = columns::named(table.oid, &lookup::column_name(table.oid, number)?)?;
    let is_id = IdType::of(column.type_oid).is_some() && !column.is_virtual();
    (is_id && is_watchable(table)).then_some(column.name)
}

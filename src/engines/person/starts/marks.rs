//! Implements the option `deleted_if`. A person whose row meets its condition, such as
//! `deleted_at IS NOT NULL`, is *marked*.
//!
//! The UPDATE that marks a person counts as their deletion, but the erasure always waits. One
//! UPDATE without WHERE would otherwise erase everybody. The wait also lets the application's jobs
//! blank the person's other rows first. `deadlines` runs the erasure if the mark is still there.

use super::discards;
use crate::attachment::names::parse_expression;
use crate::attachment::table::Table;
use crate::attachment::{argument, check, options, store};
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::queue::people::PersonRow;
use crate::engines::audit::log_copies::queue::state::ErasureState;
use crate::engines::audit::log_copies::waiting::{self, WaitCause};
use crate::engines::person::erasure::queued;
use crate::engines::person::map::condition::changed_comparison;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::search;
use crate::engines::person::spec::{DELETED_IF, People};
use crate::error::{self, person as errors};
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::catalog::{self, columns, lookup, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple, is_same};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::expression::Expression;
use pgrx::PgTrigger;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Oid};
use std::collections::HashSet;
use std::rc::Rc;

backend_state! {
    static WATCHED: &'static TriggerCache<WatchedTable> = TriggerCache::leak();
}

/// Resolves the new value of the option, and stores it in the declaration of the people.
pub fn store_condition(table: Oid) {
    let Some(mut people) = store::read::<People>(table) else {
        return;
    };

    // Removing a condition that a migration has broken is a repair.
    let option = options::stored(table, DELETED_IF);
    if option.is_none() && check::is_resolved(table, &people) && !has_changed_meaning(table) {
        discards::refuse_for_marked(table);
    }

    people.deleted_if = option.map(|text| {
        let resolve = || Expression::of_condition(DELETED_IF, &text, &catalog::open(table));
        let condition = attempt_unless_locked(resolve)
            .unwrap_or_else(|cause| error::raise(errors::unfit_deleted_if(&text, &cause)));
        if !is_fit(&condition) {
            let cause = "it must be a boolean, be immutable, and read a column of the row";
            error::raise(errors::unfit_deleted_if(&text, cause));
        }
        if !waiting::stores_marks() {
            error::raise(errors::outdated_state());
        }
        condition.sql
    });
    check::require_valid(table, &people);
    store::write(table, &people);
}

/// Checks for an immutable boolean that depends on the row. `true` would mark everybody.
pub fn is_fit(condition: &Expression) -> bool {
    condition.is_immutable
        && catalog::base_type(condition.type_oid) == pg_sys::BOOLOID
        && !condition.columns.is_empty()
}

/// Returns those of `ids` who are marked now.
pub fn marked_ids(table: Oid, ids: Vec<String>) -> HashSet<String> {
    let Some((key, condition)) = key_and_condition(table) else {
        return HashSet::new();
    };
    search::ids_where(&ColumnRef::new(table, &key), ids, &condition)
}

/// Returns the marked people whose erasure is neither waiting nor done.
pub fn ids_without_erasure(table: &Table) -> HashSet<String> {
    let Some((key, condition)) = key_and_condition(table.oid) else {
        return HashSet::new();
    };
    let id = format!("concat(t.{})", quote_ident(&key));
    let is_unknown = queue::people::is_unknown_sql(table, &id).unwrap_or("true".to_owned());
    let sql = format!(
        "SELECT {id} FROM {} t WHERE ({condition}) AND {is_unknown}",
        table.name
    );
    let ids = as_owner(table.owner, || query::values::<String>(&sql, &[]));

    // The query has returned all marked people if their owner cannot read the queued erasures.
    let stored = HashSet::from_iter(queue::people::stored_ids(table.oid, ids.clone()));
    &HashSet::from_iter(ids) - &stored
}

/// Checks whether the stored option does not mean what its author wrote. With
/// `status IS DISTINCT FROM 'active'` on a citext column, `Active` people would be erased.
pub fn has_changed_meaning(table: Oid) -> bool {
    let condition = store::read::<People>(table).and_then(|people| people.deleted_if);
    changed_comparison(&Table::existing(table), condition.as_ref()).is_some()
}

fn key_and_condition(table: Oid) -> Option<(String, String)> {
    let people = store::read::<People>(table)?;
    Some((people.key, people.deleted_if?))
}

/// Starts the wait of those among `ids` who are still marked at the commit.
pub fn start_waiting(people: Oid, ids: Vec<String>, delay: i64) {
    if !waiting::stores_marks() {
        return;
    }

    // A call of `erase_person` in this transaction has erased the person already.
    let mut marked = marked_ids(people, ids.clone());
    for id in queue::people::erased_in_this_transaction(people, ids) {
        marked.remove(&id);
    }
    let ids: Vec<_> = marked.into_iter().collect();

    // If `deleted_at` was set and then cleared while triggers were disabled, the erasure for that
    // earlier mark is still waiting. Cancel it, so that the person gets the full wait from now.
    waiting::cancel_last(&[people], ids.clone(), WaitCause::Mark);
    queued::write(
        people,
        ids.clone(),
        Default::default(),
        ErasureState::Waiting,
        PersonRow::Stays,
    );
    waiting::add_marks(people, ids, delay);
}

/// Cancels the waiting erasures of people who are no longer marked, and the later searches for
/// those who were erased already.
pub fn cancel(people: Oid, ids: Vec<String>) {
    waiting::cancel_last(&[people], ids.clone(), WaitCause::Mark);
    queue::people::forget_remaining(people, ids);
}

/// Cancels the erasures of people whom an undo has inserted again, unless their rows are still
/// marked. `tables` has the written table and its relatives, one of which is the table of people.
pub fn cancel_for_restored(tables: &[Oid], ids: Vec<String>) {
    waiting::cancel(tables, ids.clone());
    let is_root = |table: &&Oid| lookup::ancestors(**table).is_empty();
    for people in tables.iter().filter(is_root) {
        let marked = marked_ids(*people, ids.clone());
        let unmarked = ids.iter().filter(|id| !marked.contains(*id));
        waiting::cancel_last(&[*people], unmarked.cloned().collect(), WaitCause::Mark);
    }
}

/// What the row trigger of a table of people, or of its partition, needs for each UPDATE.
pub struct WatchedTable {
    relation: Oid,
    /// The partitioned table for a partition, and otherwise `relation`.
    pub people: Oid,
    pub key_name: String,
    key: Option<StoredColumn>,
    /// `None` without the option, and while a migration has broken its condition.
    condition: Option<RowCondition>,
}

struct RowCondition {
    owner: Oid,
    columns: Vec<StoredColumn>,
    /// Returns a row if the values of `columns`, which are its parameters, meet the condition.
    statement: Statement,
}

impl Cacheable for WatchedTable {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.relation || table == self.people
    }
}

impl WatchedTable {
    pub fn of(trigger: &PgTrigger) -> Rc<Cached<WatchedTable>> {
        let identity = catalog::trigger_identity(trigger);
        let read = || {
            let People {
                key, deleted_if, ..
            } = argument::of(trigger);
            let relation = identity.relation.oid();
            let people = lookup::ancestors(relation).pop().unwrap_or(relation);
            WatchedTable {
                relation,
                people,
                key: columns::named(relation, &key).map(|key| catalog::stored_column(&key)),
                key_name: key,
                condition: deleted_if.and_then(|sql| RowCondition::new(relation, people, &sql)),
            }
        };
        WATCHED.with(|cache| cache.get(identity.oid, read))
    }

    pub fn id(&self, row: &TriggerTuple) -> Option<String> {
        row.text(self.key?)
    }

    /// Checks whether an UPDATE has changed the key, or a column that the condition reads. Most
    /// UPDATEs end here, without a query.
    pub fn is_affected(&self, old: &TriggerTuple, new: &TriggerTuple) -> bool {
        let Some(condition) = &self.condition else {
            return false;
        };
        let mut columns = condition.columns.iter().chain(&self.key);
        columns.any(|column| !is_same(*column, old.value(*column), new.value(*column)))
    }

    pub fn is_marked(&self, row: &TriggerTuple) -> bool {
        let Some(condition) = &self.condition else {
            return false;
        };
        let mut arguments = Vec::new();
        for column in &condition.columns {
            let null = || vec![DatumWithOid::null_oid(column.type_oid)];
            arguments.extend(row.arguments(&[*column]).unwrap_or_else(null));
        }
        as_owner(condition.owner, || {
            query::is_true(&condition.statement, &arguments)
        })
    }
}

impl RowCondition {
    fn new(relation: Oid, people: Oid, sql: &str) -> Option<RowCondition> {
        // Parse against the table of people, because a partition can have another owner.
        let people = Table::of(people)?;
        let expression = parse_expression(&people, || sql.to_owned())
            .ok()
            .filter(is_fit)?;

        let mut stored = Vec::new();
        let mut parameters = Vec::new();
        for number in &expression.columns {
            let column = columns::named(relation, &lookup::column_name(people.oid, *number)?)?;
            if !stored
                .iter()
                .any(|known: &StoredColumn| known.number == column.number)
            {
                stored.push(catalog::stored_column(&column));
                parameters.push(format!(
                    "${} AS {}",
                    stored.len(),
                    quote_ident(&column.name)
                ));
            }
        }

        let sql = format!(
            "SELECT true FROM (SELECT {}) t WHERE {sql}",
            parameters.join(", ")
        );
        let types: Vec<_> = stored.iter().map(|column| column.type_oid).collect();
        Some(RowCondition {
            owner: people.owner,
            columns: stored,
            statement: Statement::new(sql, &types),
        })
    }
}

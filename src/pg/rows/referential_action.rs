//! Finds the columns that a foreign key's SET NULL, SET DEFAULT or CASCADE has to change.
//!
//! PostgreSQL does not tell a trigger that a referential action fired it. We infer that when the
//! old values reference a key that no longer exists.

use crate::pg::OpenRelation;
use crate::pg::catalog::constraints::{self, ForeignKey};
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, Column, lookup, operators, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Statement};
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use pgrx::pg_sys::{self, Oid};
use std::cell::OnceCell;

backend_state! {
    static ACTIONS: &'static TriggerCache<Actions> = TriggerCache::leak();
}

/// The foreign keys whose actions update a table.
struct Actions {
    table: Oid,
    keys: Vec<(ForeignKey, OnceCell<Option<ReferenceQuery>>)>,
}

/// The query for a referenced row.
struct ReferenceQuery {
    columns: Vec<StoredColumn>,
    owner: Oid,
    statement: Statement,
}

impl Cacheable for Actions {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table || self.keys.iter().any(|(key, _)| key.referenced == table)
    }
}

/// Checks in a BEFORE UPDATE trigger whether keeping the old value of a column would undo a foreign
/// key's action, such as SET NULL on `author_id` after the author was deleted.
pub fn must_change(table: &OpenRelation, old: &TriggerTuple, column: i16) -> bool {
    // SAFETY: reads a flag of this backend. Foreign keys and our `RoleSwitch` set it for their
    // queries, so a client's own UPDATE returns here.
    if !unsafe { pg_sys::InNoForceRLSOperation() } {
        return false;
    }
    let actions = ACTIONS.with(|all| all.get(table.oid(), || Actions::of(table.oid())));
    let keys = actions.keys.iter();
    keys.filter(|(key, _)| key.columns.contains(&column))
        .filter_map(|(key, search)| {
            search
                .get_or_init(|| ReferenceQuery::of(table, key))
                .as_ref()
        })
        .any(|search| search.misses(old))
}

impl Actions {
    fn of(table: Oid) -> Actions {
        let keys = constraints::foreign_keys(table)
            .into_iter()
            .filter(|key| key.updates());
        Actions {
            table,
            keys: keys.map(|key| (key, OnceCell::new())).collect(),
        }
    }
}

impl ReferenceQuery {
    fn of(table: &OpenRelation, key: &ForeignKey) -> Option<ReferenceQuery> {
        let referenced = catalog::open(key.referenced);
        let (own, other) = (
            columns(table, &key.columns)?,
            columns(&referenced, &key.referenced_columns)?,
        );

        let conditions = key.operators.iter().enumerate().map(|(i, operator)| {
            let (left, right) = (quote_ident(&other[i].name), format!("${}", i + 1));
            operators::clause(
                (&left, other[i].type_oid),
                *operator,
                (&right, own[i].type_oid),
            )
        });
        let sql = format!(
            "SELECT FROM {}{} WHERE {}",
            if referenced.is_table() { "ONLY " } else { "" },
            catalog::qualified_name(&referenced),
            Vec::from_iter(conditions).join(" AND ")
        );

        Some(ReferenceQuery {
            columns: own.iter().map(catalog::stored_column).collect(),
            owner: catalog::owner(&referenced),
            statement: Statement::new(sql, &own.iter().map(|one| one.type_oid).collect::<Vec<_>>()),
        })
    }

    /// Checks whether `row` references a key that no longer exists. Reads the referenced table as
    /// its owner, as the foreign key does.
    fn misses(&self, row: &TriggerTuple) -> bool {
        row.arguments(&self.columns).is_some_and(|key| {
            let find = || query::execute(&self.statement, &key);
            as_owner(self.owner, find) == 0
        })
    }
}

fn columns(table: &OpenRelation, numbers: &[i16]) -> Option<Vec<Column>> {
    let names = numbers
        .iter()
        .map(|one| lookup::column_name(table.oid(), *one));
    names
        .map(|name| Some(catalog::column(table, &name?)))
        .collect()
}

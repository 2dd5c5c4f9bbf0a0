//! Describes the consents of bracket views to an undo, which must not restore one unasked.
//!
//! A bracket view has no trigger that could store its arguments. The id column and the consent
//! expression are read from the view's own definition, which follows renamed columns.

use super::existing;
use crate::attachment::feature::{ColumnTexts, ConsentRule};
use crate::attachment::table::Table;
use crate::engines::benchmark::objects::person_id::IdColumn;
use crate::pg::catalog::{self, lookup};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Uncached};
use crate::pg::trees::projection::WithQueryColumn;
use pgrx::pg_sys::Oid;

/// Returns a rule for each bracket view that reads its consents from one of the `tables`.
pub fn rules(tables: &[Oid]) -> Vec<ConsentRule> {
    // Anybody can create a view that looks like a bracket view. Ignore those of other roles, who
    // could otherwise block each undo of the table.
    let is_owners = |view: &Table| {
        let mut owners = tables.iter().filter_map(|table| lookup::owner(*table));
        owners.any(|owner| catalog::has_privileges_of(view.owner, owner))
    };
    let views = existing::views(Some(tables)).into_iter().filter(is_owners);
    let rules = views.filter_map(|view| rule_of(&view));
    // A view of `profiles` can also read `auth.users`, but only to exclude anonymous users.
    rules.filter(|rule| tables.contains(&rule.table)).collect()
}

fn rule_of(view: &Table) -> Option<ConsentRule> {
    let subject = WithQueryColumn::read(view.oid, "subject")?;
    let consent = WithQueryColumn::read(view.oid, "consent")?;
    let table = Table::of(subject.table)?;
    let key = lookup::column_names(table.oid, &subject.inputs);
    let person = key.first()?.clone();
    let mut inputs = lookup::column_names(table.oid, &consent.inputs);
    inputs.push(person.clone());

    let id_column = IdColumn::named(table.oid, &person)?;
    let statement = format!(
        "SELECT {id}::text FROM {table} AS t WHERE ({consent}) AND ($1 IS NULL OR {id} = ANY ($1::{list}))",
        id = subject.sql,
        table = table.name,
        consent = consent.sql,
        list = id_column.list_type(),
    );
    let owner = view.owner;
    Some(ConsentRule {
        people_of_rows: None,
        feature: view.name.to_string(),
        table: table.oid,
        actions: vec![format!("consent to bracket view {}", view.name)],
        person: person.clone(),
        key,
        inputs,
        matches: None,
        read_keys: Box::new(move |rows: ColumnTexts| {
            let people = [id_column.list_of_texts(rows(&person).as_ref())];
            vec![as_owner(owner, || {
                query::values(Uncached(&statement), &people)
            })]
        }),
    })
}

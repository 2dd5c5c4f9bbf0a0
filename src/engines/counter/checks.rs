//! Finds the problems of a counter.

use super::spec::{Counter, CounterKind, PARENT};
use crate::attachment::names::parse;
use crate::attachment::problem::{Check, are_comparable};
use crate::attachment::table::Table;
use crate::error::counter as errors;
use crate::pg::lookup;
use crate::pg::unpinned::Write;
use pgrx::pg_sys::{self, Oid};

const EXACT: [Oid; 4] = [
    pg_sys::INT2OID,
    pg_sys::INT4OID,
    pg_sys::INT8OID,
    pg_sys::NUMERICOID,
];
const FLOATING: [Oid; 2] = [pg_sys::FLOAT4OID, pg_sys::FLOAT8OID];

pub fn counter(check: &mut Check, counter: &Counter) -> Option<()> {
    let (child, parent) = (check.table, Table::parse(&counter.parent)?);
    for table in [child, &parent]
        .into_iter()
        .filter(|table| table.inherits())
    {
        check.refuse(errors::inheritance(&table.name.to_string()));
    }
    check.stands_alone();
    // The triggers of the child write the parent as the child's owner.
    check.same_owner(&parent);
    check.are_stored(|name, _| {
        let references = counter.key.iter().map(|(reference, _)| reference);
        references.chain(&counter.value).any(|read| read == name)
    });
    figure(check, counter, &parent)?;
    key(check, counter, &parent)?;
    filter(check, counter, &parent);
    check.has_trigger(&parent, PARENT);
    check.writes(
        &parent,
        Write::Update(std::slice::from_ref(&counter.column)),
    );
    Some(())
}

fn figure(check: &mut Check, counter: &Counter, parent: &Table) -> Option<()> {
    let (name, column) = (&counter.column, parent.column(&counter.column)?);
    let is_average = counter.kind == CounterKind::Average;
    let fits =
        EXACT.contains(&column.base_type) || is_average && FLOATING.contains(&column.base_type);
    if !fits || column.is_generated {
        check.refuse(errors::counter_type(name, &column.table, &column.type_name));
    }
    if counter.key.iter().any(|(_, key)| key == name) {
        check.refuse(errors::counter_in_key(name, &column.table));
    }
    if is_average && column.not_null && !column.has_default {
        check.refuse(errors::average_not_null(name, &column.table));
    }
    if let Some(value) = &counter.value {
        let value = check.table.column(value)?;
        if !EXACT.contains(&value.base_type) {
            check.refuse(errors::value_type(
                &value.name,
                &value.table,
                &value.type_name,
            ));
        }
    }
    Some(())
}

/// Checks that the parent's key is unique at the end of each row.
fn key(check: &mut Check, counter: &Counter, parent: &Table) -> Option<()> {
    let key = Vec::from_iter(counter.key.iter().map(|(_, key)| key.clone()));
    if !check.is_unique(parent, &key) {
        check.refuse(errors::key_not_unique(&key.join(", "), &counter.parent));
    }
    for (reference, key) in &counter.key {
        let (reference, key) = (check.table.column(reference)?, parent.column(key)?);
        if !are_comparable(&key, &reference) {
            check.refuse(errors::keys_do_not_compare(
                &reference.name,
                &reference.table,
                &reference.type_name,
                &key.table,
                &key.type_name,
            ));
        }
    }
    Some(())
}

fn filter(check: &mut Check, counter: &Counter, parent: &Table) {
    let Some(sql) = &counter.filter else { return };
    let Ok(filter) = parse(check.table, || sql.clone()) else {
        return;
    };
    if crate::pg::catalog::base_type(filter.type_oid) != pg_sys::BOOLOID {
        check.refuse(errors::filter_not_boolean(sql));
    }
    if !filter.is_immutable {
        check.refuse(errors::filter_not_immutable(sql));
    }
    let figure = lookup::column_number(parent.oid, &counter.column);
    if check.table.oid == parent.oid
        && figure.is_some_and(|number| filter.columns.contains(&number))
    {
        check.refuse(errors::filter_by_counter(sql, &counter.column));
    }
    check.are_stored(|_, number| filter.columns.contains(&number));
}

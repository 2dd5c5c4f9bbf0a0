//! Finds the problems of a counter.

use crate::attachment::names::parse_expression;
use crate::attachment::problem::{ProblemCollector, are_comparable};
use crate::attachment::table::{Table, TableColumn};
use crate::engines::rollup::spec::{PARENT, PROTECT, Rollup, RollupKind};
use crate::error::rollup as errors;
use crate::pg::catalog::columns;
use crate::pg::catalog::constraints;
use crate::pg::catalog::defaults;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{self, emptied_tables, lookup, operators};
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys::{self, Oid};

const EXACT: [Oid; 4] = [
    pg_sys::INT2OID,
    pg_sys::INT4OID,
    pg_sys::INT8OID,
    pg_sys::NUMERICOID,
];
const FLOATING: [Oid; 2] = [pg_sys::FLOAT4OID, pg_sys::FLOAT8OID];

pub fn counter(check: &mut ProblemCollector, counter: &Rollup) -> Option<()> {
    let (child, parent) = (check.table, Table::parse(&counter.parent)?);
    for table in [child, &parent]
        .into_iter()
        .filter(|table| table.inherits())
    {
        check.refuse(errors::inheritance(&table.name.to_string()));
    }
    for table in [child, &parent] {
        refuse_emptied(check, table);
    }
    check.expect_no_parent_table();
    // The triggers of the child write the parent as the child's owner.
    check.expect_same_owner(&parent);
    check.expect_stored_columns(|name, _| {
        let references = counter.key.iter().map(|(reference, _)| reference);
        references.chain(&counter.value).any(|read| read == name)
    });
    figure(check, counter, &parent)?;
    key(check, counter, &parent)?;
    filter(check, counter, &parent);
    check.expect_trigger(&parent, PARENT);
    if counter.protect {
        check.expect_trigger(&parent, PROTECT);
    }
    check.warn_of_unpinned_triggers(
        &parent,
        TableWrite::Update(std::slice::from_ref(&counter.column)),
    );
    Some(())
}

/// Refuses a table that loses its rows at each commit, which fires no trigger.
fn refuse_emptied(check: &mut ProblemCollector, table: &Table) {
    for emptied in emptied_tables::all().into_iter().filter_map(Table::of) {
        if emptied.oid == table.oid || lookup::ancestors(emptied.oid).contains(&table.oid) {
            check.refuse(errors::emptied_at_commit(&emptied.name.to_string()));
        }
    }
}

/// Finds the kind of a type, such as numbers or times.
const CATEGORY: &str = "SELECT typcategory::text FROM pg_type WHERE oid = $1";

fn figure(check: &mut ProblemCollector, counter: &Rollup, parent: &Table) -> Option<()> {
    let (name, column) = (&counter.column, parent.column(&counter.column)?);
    let is_average = counter.kind == RollupKind::Average;
    let fits = counter.kind.picks()
        || EXACT.contains(&column.base_type)
        || is_average && FLOATING.contains(&column.base_type);
    if column.is_generated {
        check.refuse(errors::counter_generated(name, &column.table));
    } else if !fits {
        check.refuse(errors::counter_type(name, &column.table, &column.type_name));
    }
    if counter.key.iter().any(|(_, key)| key == name) {
        check.refuse(errors::counter_in_key(name, &column.table));
    }
    if !counter.kind.starts_at_zero() && column.not_null && !has_start(parent, &column) {
        check.refuse(errors::average_not_null(name, &column.table));
    }
    for key in &counter.order {
        expression(check, &key.expression);
    }
    argument(check, counter, &column)
}

/// Checks whether the column has a constant default.
fn has_start(parent: &Table, column: &TableColumn) -> bool {
    let default = || {
        columns::named(parent.oid, &column.name)
            .and_then(|one| defaults::effective(parent.oid, &one))
            .unwrap_or_default()
    };
    column.has_default
        && parse_expression(parent, default).is_ok_and(|default| default.is_immutable)
}

fn argument(check: &mut ProblemCollector, counter: &Rollup, column: &TableColumn) -> Option<()> {
    let Some(sql) = counter.argument() else {
        return Some(());
    };
    let (title, base, type_name) = match &counter.value {
        Some(name) => {
            let value = check.table.column(name)?;
            let title = format!("column \"{name}\" of {}", value.table);
            (title, value.base_type, value.type_name)
        }
        None => {
            let base = catalog::base_type(expression(check, &sql)?.type_oid);
            (
                format!("\"{sql}\""),
                base,
                catalog::short_type_name(base, -1),
            )
        }
    };
    match counter.kind {
        RollupKind::Sum | RollupKind::Average => {
            if !EXACT.contains(&base) {
                check.refuse(errors::value_type(&title, &type_name));
            }
        }
        RollupKind::Distinct | RollupKind::Min | RollupKind::Max => {
            if operators::equal(base, base).is_none() {
                check.refuse(errors::value_unordered(&title, &type_name));
            }
        }
        RollupKind::Count | RollupKind::First | RollupKind::Last => (),
    }
    if counter.kind.picks() && base != column.base_type {
        let category = |of: Oid| {
            Snapshot::Latest
                .run(|| query::values::<String>(CATEGORY, &[of.into()]))
                .concat()
        };
        let cast = || format!("({sql})::{}", catalog::type_name(column.base_type, -1));
        if ![category(base), "S".to_owned()].contains(&category(column.base_type))
            || !parse_expression(check.table, cast).is_ok_and(|cast| cast.is_immutable)
        {
            let figure = (&column.name, &column.table, &column.type_name);
            check.refuse(errors::value_does_not_fit(
                figure.0, figure.1, figure.2, &type_name,
            ));
        }
    }
    Some(())
}

/// Checks that triggers can compute an expression, and always get the same result.
fn expression(check: &mut ProblemCollector, sql: &str) -> Option<Expression> {
    let parsed = parse_expression(check.table, || sql.to_owned()).ok()?;
    if !parsed.is_immutable {
        check.refuse(errors::filter_not_immutable(sql));
    }
    check.expect_stored_columns(|_, number| parsed.columns.contains(&number));
    Some(parsed)
}

/// Checks that the parent's key is unique at the end of each row.
fn key(check: &mut ProblemCollector, counter: &Rollup, parent: &Table) -> Option<()> {
    let key: Vec<_> = counter.key.iter().map(|(_, key)| key.clone()).collect();
    let mut foreign_keys = constraints::foreign_keys(check.table.oid).into_iter();
    if let Some(temporal) = foreign_keys.find(|one| {
        one.is_temporal
            && one.referenced == parent.oid
            && one.referenced_names().iter().all(|name| key.contains(name))
    }) {
        check.refuse(errors::temporal_key(&temporal.name(), &counter.parent));
    } else if !check.is_unique(parent, &key) {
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

fn filter(check: &mut ProblemCollector, counter: &Rollup, parent: &Table) {
    let Some(sql) = &counter.filter else { return };
    let Some(filter) = expression(check, sql) else {
        return;
    };
    if catalog::base_type(filter.type_oid) != pg_sys::BOOLOID {
        check.refuse(errors::filter_not_boolean(sql));
    }
    let figure = lookup::column_number(parent.oid, &counter.column);
    if check.table.oid == parent.oid
        && figure.is_some_and(|number| filter.columns.contains(&number))
    {
        check.refuse(errors::filter_by_counter(sql, &counter.column));
    }
}

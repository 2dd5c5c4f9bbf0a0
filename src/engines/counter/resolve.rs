//! Looks up the tables, columns and operators that the counters in a trigger's argument name.

use super::group::{Figure, Group, Identity, Key};
use super::spec::{Counter, CounterKind, Counters};
use crate::error::{self, counter as errors};
use crate::pg::catalog::{self, Column, qualified_name, quote_ident};
use crate::pg::operators;
use pgrx::{PgRelation, pg_sys};

/// The counters of a child, grouped by parent and key, in the order in which parents are locked.
pub fn groups(spec: &Counters, child: &PgRelation) -> Vec<Group> {
    let mut sorted: Vec<_> = spec.counters.iter().collect();
    sorted.sort_by_key(|counter| (&counter.parent, &counter.key));
    let same = |a: &&Counter, b: &&Counter| a.parent == b.parent && a.key == b.key;
    sorted
        .chunk_by(same)
        .map(|counters| group(counters, child))
        .collect()
}

fn group(counters: &[&Counter], child: &PgRelation) -> Group {
    let (parent, key) = (&counters[0].parent, &counters[0].key);
    let child_name = qualified_name(child);
    let Some(parent) = find_table(parent) else {
        error::raise(errors::parent_missing(parent, &child_name))
    };
    let parent = catalog::open(parent);
    let keys: Vec<_> = key
        .iter()
        .map(|(reference, key)| self::key(child, reference, &parent, key, &child_name))
        .collect();
    Group {
        parent_oid: parent.oid(),
        child_oid: child.oid(),
        parent: qualified_name(&parent),
        child: child_name.clone(),
        identity: identity(&parent, &keys),
        keys,
        figures: counters
            .iter()
            .map(|counter| figure(counter, child, &parent, &child_name))
            .collect(),
    }
}

/// The columns of the parent's primary key, or else those of the counter's key.
fn identity(parent: &PgRelation, keys: &[Key]) -> Vec<Identity> {
    let mut columns = catalog::values::<String>(
        "SELECT a.attname::text FROM pg_index AS i, unnest(i.indkey) WITH ORDINALITY AS k(number, place)
             JOIN pg_attribute AS a ON a.attnum = k.number
         WHERE i.indrelid = $1 AND i.indisprimary AND i.indimmediate AND k.place <= i.indnkeyatts
           AND a.attrelid = i.indrelid ORDER BY k.place",
        &[parent.oid().into()],
    );
    if columns.is_empty() {
        let own = keys.iter().map(|key| key.parent_column.name.clone());
        columns = own.collect();
    }
    let identity = columns.iter().filter_map(|name| {
        let column = catalog::column(parent, name);
        Some(Identity {
            column: quote_ident(name),
            equals: operators::equal(column.type_oid, column.type_oid)?,
            not_null: column.not_null,
        })
    });
    identity.collect()
}

fn key(child: &PgRelation, reference: &str, parent: &PgRelation, key: &str, of: &str) -> Key {
    let (key, reference) = (column(parent, key, of), column(child, reference, of));
    let Some(equals) = operators::equal(key.type_oid, reference.type_oid) else {
        error::raise(errors::keys_do_not_compare(
            &reference.name,
            of,
            &type_name(&reference),
            &qualified_name(parent),
            &type_name(&key),
        ))
    };
    // Equal keys are one group of children only if they compare as the parent's do.
    let collation = if key.collation == reference.collation || key.collation == pg_sys::InvalidOid {
        String::new()
    } else {
        let name = "SELECT $1::regcollation::text";
        let names = catalog::values::<String>(name, &[key.collation.into()]);
        format!(" COLLATE {}", names.concat())
    };
    Key {
        parent: quote_ident(&key.name),
        child: quote_ident(&reference.name) + &collation,
        equals,
        parent_column: key,
        child_column: reference,
    }
}

fn figure(counter: &Counter, child: &PgRelation, parent: &PgRelation, of: &str) -> Figure {
    let found = column(parent, &counter.column, of);
    let value = counter.value.as_ref().map(|name| column(child, name, of));
    let argument = value.as_ref().map_or("*".to_owned(), |value| {
        format!("t.{}", quote_ident(&value.name))
    });
    let filter = counter.filter.as_ref();
    let filter = filter.map_or(String::new(), |filter| format!(" FILTER (WHERE {filter})"));
    let aggregate = |function: &str| format!("{function}({argument}){filter}");
    let (function, changes, is_exact) = match counter.kind {
        CounterKind::Count => ("count", vec![aggregate("count")], true),
        CounterKind::Sum => {
            let is_exact = value.as_ref().is_some_and(|value| holds(&found, value));
            ("sum", vec![aggregate("sum")], is_exact)
        }
        CounterKind::Average => ("avg", vec![aggregate("sum"), aggregate("count")], false),
    };
    let start = match counter.kind {
        CounterKind::Average => default_of(parent, &found).unwrap_or_else(|| "NULL".to_owned()),
        _ => "0".to_owned(),
    };
    let base = value.map(|value| catalog::base_type(value.type_oid));
    Figure {
        name: counter.column.clone(),
        column: quote_ident(&counter.column),
        type_name: catalog::type_name(found.type_oid, found.type_mod),
        aggregate: aggregate(function),
        start,
        changes,
        is_exact,
        is_numeric_sum: counter.kind == CounterKind::Sum && base == Some(pg_sys::NUMERICOID),
    }
}

/// Checks whether a column holds sums of values without rounding them.
fn holds(sum: &Column, value: &Column) -> bool {
    let scale = |column: &Column| match (catalog::base_type(column.type_oid), column.type_mod) {
        (pg_sys::NUMERICOID, modifier) if modifier >= 0 => {
            // The last 11 bits of the modifier, a signed number.
            (((modifier - pg_sys::VARHDRSZ as i32) & 0x7ff) ^ 1024) - 1024
        }
        (pg_sys::NUMERICOID, _) => i32::MAX,
        _ => 0,
    };
    scale(sum) >= scale(value)
}

/// The column, or 42703 that names the child whose counters need it.
fn column(table: &PgRelation, name: &str, child: &str) -> Column {
    if !catalog::has_column(table, name) {
        error::raise(errors::column_missing(name, &qualified_name(table), child));
    }
    catalog::column(table, name)
}

pub fn type_name(column: &Column) -> String {
    catalog::type_name(column.type_oid, column.type_mod).replace("pg_catalog.", "")
}

/// The column's default as SQL.
pub fn default_of(table: &PgRelation, column: &Column) -> Option<String> {
    let defaults = catalog::values::<String>(
        "SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = $1 AND adnum = $2",
        &[table.oid().into(), column.number.into()],
    );
    defaults
        .into_iter()
        .find(|default| !default.starts_with("NULL"))
}

/// The table with a qualified, quoted name.
pub fn find_table(name: &str) -> Option<pg_sys::Oid> {
    let parts = catalog::values::<String>("SELECT unnest(parse_ident($1))", &[name.into()]);
    match parts.as_slice() {
        [schema, table] => catalog::find(schema, table),
        _ => None,
    }
}

/// Checks whether a foreign key lets no child be without its parent at the end of a statement. With a partitioned
/// parent, a child can refer to a row that its REPEATABLE READ transaction does not see.
pub fn is_always_referenced(group: &Group) -> bool {
    let pairs = group.keys.iter();
    let pairs = pairs.map(|key| format!("{} {}", quote_ident(&key.child_column.name), key.parent));
    let found = catalog::values::<bool>(
        "SELECT true FROM pg_constraint AS f JOIN pg_class AS parent ON parent.oid = f.confrelid
         WHERE f.contype = 'f' AND f.conrelid = $1 AND f.confrelid = $2 AND f.convalidated AND NOT f.condeferrable
           AND parent.relkind = 'r' AND cardinality(f.conkey) = cardinality($3)
           AND (SELECT array_agg(quote_ident(c.attname) || ' ' || quote_ident(p.attname))
                FROM ROWS FROM (unnest(f.conkey), unnest(f.confkey)) AS k(child, parent)
                JOIN pg_attribute AS c ON c.attrelid = f.conrelid AND c.attnum = k.child
                JOIN pg_attribute AS p ON p.attrelid = f.confrelid AND p.attnum = k.parent) @> $3",
        &[
            group.child_oid.into(),
            group.parent_oid.into(),
            pairs.collect::<Vec<_>>().into(),
        ],
    );
    !found.is_empty()
}

pub fn is_partition(table: pg_sys::Oid, root: pg_sys::Oid) -> bool {
    let ancestors =
        "SELECT true FROM pg_partition_ancestors($1) AS a(oid) WHERE a.oid = $2 AND a.oid <> $1";
    !catalog::values::<bool>(ancestors, &[table.into(), root.into()]).is_empty()
}

//! Turns stored rollup definitions into SQL fragments: looks up their tables, columns and
//! operators, and chooses how each value is updated. In that SQL, `p` is a parent row, such as a
//! post, and `t` is a child row, such as a like. A rollup's key is the columns that join them.
//!
//! Callers must run this as the tables' owner, because parsing an expression can run the owner's
//! code.

use super::collations::{self, references_by_other_collation};
use super::queries::child_query::{ChildScan, Comparison};
use super::queries::extreme;
use super::queries::group::{Group, KeyColumns, LazyCheck, ParentIdentityColumn};
use super::queries::indexes::{self, Indexes};
use super::queries::rollup_sql::{Method, RollupSql};
use super::spec::{Rollup, RollupKind, Rollups, Sort};
use crate::attachment::table::Table;
use crate::error::{self, rollup as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::column_value::base_type;
use crate::pg::catalog::defaults;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, Column, qualified_name, quote_ident};
use crate::pg::catalog::{columns, constraints, operators, triggers};
use crate::pg::query::Snapshot;
use crate::pg::trees::expression::{Expression, with_explicit_casts};
use crate::pg::trees::indexed_value;
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeSet;

pub const INTEGERS: [Oid; 3] = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];
const FRACTIONS: [Oid; 3] = [pg_sys::NUMERICOID, pg_sys::FLOAT4OID, pg_sys::FLOAT8OID];

/// Groups a child table's rollups by parent table, `at_commit` option and key, and sorts the groups
/// by these three. One UPDATE maintains all rollups of a group.
pub fn groups(spec: &Rollups, child: &OpenRelation) -> Vec<Group> {
    fn grouping_key<'a>(rollup: &&'a Rollup) -> (&'a String, bool, &'a [(String, String)]) {
        (&rollup.parent, rollup.at_commit, &rollup.key)
    }

    let mut rollups = spec.counters.clone();
    for sql in rollups.iter_mut().flat_map(Rollup::expressions_mut) {
        *sql = with_explicit_casts(sql, child);
    }

    let mut sorted: Vec<_> = rollups.iter().collect();
    sorted.sort_by_cached_key(grouping_key);
    let same = sorted.chunk_by(|a, b| grouping_key(a) == grouping_key(b));
    let mut groups: Vec<_> = same.map(|rollups| resolve_group(rollups, child)).collect();
    for i in 0..groups.len() {
        groups[i].reads_intermediate_values = reads_intermediate_values(&groups[i], &groups);
    }
    groups
}

/// Computes [`Group::reads_intermediate_values`]. Only groups with the same `at_commit` option are
/// updated in one batch.
fn reads_intermediate_values(reader: &Group, all: &[Group]) -> bool {
    let is_own_parent = |group: &Group| group.parent_oid == group.child_oid;
    let feeds_reader = |writer: &Group| {
        is_own_parent(writer)
            && writer.at_commit == reader.at_commit
            && (writer.is_copy || reader.is_copy)
            && (writer.writes.iter().any(|one| reader.reads.contains(one))
                || may_read_computed_column(reader))
    };
    is_own_parent(reader) && all.iter().any(feeds_reader)
}

/// Checks whether a column that the group reads can follow a rollup of the same row, as a `total`
/// does that is generated from `inherited`, or that a trigger computes from it.
fn may_read_computed_column(group: &Group) -> bool {
    let table = group.child_oid;
    let mut all = columns::all(table).into_iter();
    let before_update =
        pg_sys::TRIGGER_TYPE_ROW | pg_sys::TRIGGER_TYPE_BEFORE | pg_sys::TRIGGER_TYPE_UPDATE;
    all.any(|column| column.generated.is_some() && group.reads.contains(&column.name))
        || triggers::has_application_trigger(&[table], before_update)
}

fn resolve_group(rollups: &[&Rollup], child: &OpenRelation) -> Group {
    let first = rollups[0];
    let child_name = qualified_name(child);
    let Some(parent) = find_table(&first.parent) else {
        error::raise(errors::parent_missing(&first.parent, &child_name))
    };
    let parent = catalog::open(parent);

    let is_copy = rollups
        .iter()
        .all(|one| is_copy(one, child.oid(), parent.oid()));
    let keys = first.key.iter();
    let keys: Vec<_> = keys
        .map(|(reference, key)| self::resolve_key(child, reference, &parent, key, is_copy))
        .collect();

    let mut reads: Vec<_> = first
        .key
        .iter()
        .map(|(reference, _)| reference.clone())
        .collect();
    let resolved = rollups
        .iter()
        .map(|rollup| resolve_rollup(rollup, child, &parent, &keys, &mut reads));
    let mut resolved: Vec<_> = resolved.collect();
    if is_copy {
        // A copy must follow `ada` to `Ada`, although `citext` or a collation makes them equal.
        for one in &mut resolved {
            if column(&parent, &one.name, child).collation != Oid::INVALID {
                one.equals = None;
            }
        }
    }
    for i in 0..resolved.len() {
        if let Some(method) = average_by_division(rollups[i], rollups, &resolved, child) {
            resolved[i].method = method;
        }
    }

    let is_served = |sql: &RollupSql| {
        !matches!(sql.method, Method::Reread | Method::Distinct(_)) || sql.children.is_indexed
    };
    let table = child.oid();
    let own = rollups.iter().copied().cloned().collect::<Vec<_>>();
    let compares_alike = keys.iter().all(|key| comparison(key).types.is_some());
    let mut unfiltered = own.clone();
    unfiltered.iter_mut().for_each(|one| one.filter = None);
    let has_index = |rollups: Vec<Rollup>| {
        LazyCheck::new(move || {
            let has = |one| Indexes::of(one, &catalog::open(table)).has_whole_key();
            compares_alike && Snapshot::Latest.run(|| rollups.iter().all(has))
        })
    };

    Group {
        key_index: has_index(own),
        unfiltered_index: has_index(unfiltered),
        parent_oid: parent.oid(),
        child_oid: child.oid(),
        parent: qualified_name(&parent),
        child: child_name,
        at_commit: first.at_commit,
        allows_orphans: !is_copy && referenced_index(table, parent.oid(), &first.key).is_none(),
        is_copy,
        ignores_inserts: is_copy
            && enforced_index(parent.oid(), table, &first.reversed_key()).is_some(),
        reads_intermediate_values: false,
        is_indexed: resolved.iter().all(is_served),
        identity: identity(&parent, &keys),
        extremes: extreme::all(rollups, &resolved, child, &parent),
        keys,
        rollups: resolved,
        reads,
        writes: rollups.iter().map(|one| one.column.clone()).collect(),
    }
}

/// Checks whether several parent rows can have the same key, as when each row of `taggings` copies
/// a value from the row of `threads` that it references. Their primary key then tells them apart.
pub fn is_copy(rollup: &Rollup, child: Oid, parent: Oid) -> bool {
    if !rollup.kind.selects_one_row() {
        return false;
    }

    // Most rollups use the primary key. Testing that first spares a connection's first write the
    // query for the other unique keys.
    let key: BTreeSet<_> = rollup.key.iter().map(|(_, key)| key.clone()).collect();
    let identity: BTreeSet<_> = primary_key(parent).into_iter().collect();
    if identity.is_empty() {
        return false;
    }
    if !identity.contains(&rollup.column) && references_by_other_collation(rollup, child, parent) {
        return true;
    }
    key != identity && !Table::existing(parent).unique_keys(None).contains(&key)
}

pub fn primary_key(table: Oid) -> Vec<String> {
    let key = constraints::primary_key(table).filter(|key| !key.is_deferrable);
    key.map_or_else(Vec::new, |key| lookup::column_names(table, &key.columns))
}

/// Returns the columns that identify a parent row: its primary key, or the rollup's key if the
/// primary key is missing or deferrable.
fn identity(parent: &OpenRelation, keys: &[KeyColumns]) -> Vec<ParentIdentityColumn> {
    let mut columns = primary_key(parent.oid());
    if columns.is_empty() {
        let own = keys.iter().map(|key| key.parent_column.name.clone());
        columns = own.collect();
    }

    let identity = columns.iter().filter_map(|name| {
        let column = catalog::column(parent, name);
        Some(ParentIdentityColumn {
            column: quote_ident(name),
            equals: operators::equal(column.type_oid, column.type_oid)?,
            not_null: constraints::has_no_nulls(parent.oid(), &column),
        })
    });
    identity.collect()
}

fn resolve_key(
    child: &OpenRelation,
    reference: &str,
    parent: &OpenRelation,
    key: &str,
    is_copy: bool,
) -> KeyColumns {
    let key = column(parent, key, child);
    let reference = column(child, reference, child);
    let equal = |a: &Column, b: &Column| {
        operators::equal(a.type_oid, b.type_oid).unwrap_or_else(|| {
            error::raise(errors::keys_do_not_compare(
                &reference.name,
                &qualified_name(child),
                &catalog::short_type_name(reference.type_oid, reference.type_mod),
                &qualified_name(parent),
                &catalog::short_type_name(key.type_oid, key.type_mod),
            ))
        })
    };

    let (parent_collation, child_collation) = collations::clauses(&key, &reference, is_copy);
    let hash = |column: &Column| match catalog::base_type(column.type_oid) {
        base if INTEGERS.contains(&base) => pg_sys::INT8OID,
        pg_sys::VARCHAROID => pg_sys::TEXTOID,
        base => base,
    };

    KeyColumns {
        parent: quote_ident(&key.name),
        parent_collation,
        child: quote_ident(&reference.name) + &child_collation,
        equals: equal(&key, &reference),
        parents_equal: equal(&key, &key),
        children_equal: equal(&reference, &reference),
        hash: Some(hash(&key))
            .filter(|own| *own == hash(&reference) && operators::is_hashable(*own)),
        parent_column: key,
        child_column: reference,
    }
}

/// Builds the SQL fragments for one rollup, and appends to `reads` the child columns that the
/// rollup's argument, order and filter use.
fn resolve_rollup(
    rollup: &Rollup,
    child: &OpenRelation,
    parent: &OpenRelation,
    keys: &[KeyColumns],
    reads: &mut Vec<String>,
) -> RollupSql {
    let kind = rollup.kind;
    let found = column(parent, &rollup.column, child);
    let (base, modifier) = base_type(found.type_oid, found.type_mod);

    // Raise 42703 if the aggregated column no longer exists.
    if let Some(name) = &rollup.value {
        column(child, name, child);
    }

    let mut can_fail = false;
    let mut resolve = |sql: &String| {
        let expression = Expression::resolve(sql, child);
        can_fail |= !expression.is_leakproof();
        let numbers = expression.columns.iter();
        reads.extend(numbers.filter_map(|number| lookup::column_name(child.oid(), *number)));
        base_type(expression.type_oid, expression.type_mod)
    };
    let argument = rollup.argument();
    let value_type = argument
        .as_ref()
        .map(&mut resolve)
        .unwrap_or((pg_sys::INT8OID, -1));
    let value = argument.map_or("*".to_owned(), |sql| format!("({sql})"));
    let order = order(rollup, &value, child);
    let order_inputs = order.iter().map(|key| &key.expression);
    for sql in order_inputs.clone().chain(&rollup.filter) {
        resolve(sql);
    }

    let is_reversed = matches!(kind, RollupKind::Max | RollupKind::Last);

    // Adding each write's difference requires an exact stored value. A rollup that is not validated
    // yet may be wrong, and a sum in a column with too few decimal places is rounded. Both are
    // recomputed from the child rows instead.
    let adds = !rollup.pending
        && (kind == RollupKind::Count
            || kind == RollupKind::Sum && scale((base, modifier)) >= scale(value_type));

    let indexes = (!adds).then(|| Indexes::of(rollup, child));
    let fit = |order: &[Sort]| indexes.as_ref()?.fit(order);
    let scan = order.iter().map(|key| key.reversed_if(is_reversed));
    let scan = indexes::varying(scan, rollup, child);

    // `answer::int` can fail for a row that the filter excludes. AND does not prevent that, because
    // PostgreSQL evaluates the cheapest term first, and continues after NULL. So tests of a computed
    // value are put inside CASE. That would hide them from an index on the value, so a search of the
    // child table keeps the plain test if there is such an index.
    let filter = rollup.filter.as_ref().map(|filter| format!("({filter})"));
    let skips_null = matches!(
        kind,
        RollupKind::Distinct | RollupKind::Min | RollupKind::Max
    );
    let computed = (skips_null && filter.is_some())
        .then(|| Expression::resolve(&value, child))
        .filter(|value| !indexed_value::is_column(value));
    let guards_rows = computed.is_some();
    let guards_search = computed.is_some_and(|value| !indexes::has_value(rollup, child, &value));
    let guard = |test: String, is_needed: bool| match &filter {
        Some(filter) if is_needed => format!("CASE WHEN {filter} THEN {test} END"),
        _ => test,
    };
    let condition_of = |filter: Option<String>, is_guarded: bool| {
        let not_null = || guard(format!("{value} IS DISTINCT FROM NULL"), is_guarded);
        let conditions = filter.into_iter().chain(skips_null.then(not_null));
        conditions.reduce(|all, one| format!("{all} AND {one}"))
    };

    let children = |condition: Option<String>| {
        let siblings = ChildScan {
            table: &qualified_name(child),
            key: &keys.iter().map(comparison).collect::<Vec<_>>(),
            condition: condition.as_deref(),
            is_indexed: indexes.as_ref().is_some_and(Indexes::has_key),
        };
        if kind.selects_one_row() {
            siblings.first(&scan, fit(&scan))
        } else {
            siblings.all()
        }
    };
    let needs_filter = kind.selects_one_row() && indexes.as_ref().is_some_and(Indexes::uses_filter);
    let children_by_key = match &rollup.filter {
        Some(filter) if !needs_filter => {
            // This form cannot use a partial index on the value, so it always needs the guard.
            let filter = format!("COALESCE(({filter}), false)");
            Some(children(condition_of(Some(filter), guards_rows)).sql)
        }
        _ => None,
    };

    let distinct = |equals: String| {
        let same = Comparison {
            known: "x.v".to_owned(),
            child: value.clone(),
            equals,
            types: Some((value_type.0, value_type.0)),
        };
        // `count(DISTINCT x)` searches a parent's children for one value `v`. If the tables have
        // few parents and few values, the planner expects an early match for `x = v`, and scans the
        // child table. `x >= v AND x <= v ORDER BY x` steers it to the index on the key and `x`, so
        // use that form if there is such an index.
        let order = indexes::varying([Sort::ascending(value.clone())], rollup, child);
        let is_indexed = !order.is_empty() && fit(&order).is_some_and(|fit| fit.allows_range);
        Method::Distinct(match same.range() {
            Some(range) if is_indexed => format!("{range} ORDER BY {value}"),
            _ => guard(same.equality(), guards_search),
        })
    };

    RollupSql {
        can_fail,
        name: rollup.column.clone(),
        column: quote_ident(&rollup.column),
        type_name: catalog::type_name(base, modifier),
        is_number: INTEGERS.contains(&base) || FRACTIONS.contains(&base),
        // `first` and `last` must copy their child's value exactly, even if `1.0` replaces the
        // equal `1.00`. So they get no operator, and are compared as text.
        equals: if rollup.order.is_empty() {
            operators::equal(base, base)
        } else {
            None
        },
        kind,
        method: match kind {
            _ if adds => Method::Add {
                is_numeric: kind == RollupKind::Sum && value_type.0 == pg_sys::NUMERICOID,
            },
            RollupKind::Distinct if !rollup.pending => {
                operators::equal(value_type.0, value_type.0).map_or(Method::Reread, distinct)
            }
            RollupKind::Count
            | RollupKind::Sum
            | RollupKind::Average
            | RollupKind::Distinct
            | RollupKind::Min
            | RollupKind::Max
            | RollupKind::First
            | RollupKind::Last => Method::Reread,
        },
        children: children(condition_of(filter.clone(), guards_search)),
        children_by_key,
        filter: rollup.filter.clone(),
        condition: condition_of(filter.clone(), guards_rows),
        order: if scan.is_empty() {
            // No sort key distinguishes a parent's children, as in `max(true)`. Use a key column,
            // so that the ORDER BY list is not empty.
            format!("t.{}", keys[0].child)
        } else {
            scan.iter()
                .map(|key| key.sql(false))
                .collect::<Vec<_>>()
                .join(", ")
        },
        inputs: [&value].into_iter().chain(order_inputs).cloned().collect(),
        empty_value: empty_value(rollup, parent),
        value,
    }
}

/// Returns the join condition for one key column, such as `p.id = t.post_id`.
fn comparison(key: &KeyColumns) -> Comparison {
    let parent = &key.parent_column;
    let child = &key.child_column;
    Comparison {
        known: key.of_parent(),
        child: format!("t.{}", key.child),
        equals: key.equals.clone(),
        types: (parent.collation == child.collation).then_some((parent.type_oid, child.type_oid)),
    }
}

/// Returns the sort keys of `min`, `max`, `first` or `last`. For `first` and `last`, the child's
/// primary key breaks ties, or the value's text if that key is missing or deferrable.
fn order(rollup: &Rollup, value: &str, child: &OpenRelation) -> Vec<Sort> {
    match rollup.kind {
        RollupKind::Min | RollupKind::Max => vec![Sort::ascending(value.to_owned())],
        RollupKind::First | RollupKind::Last => {
            let key = primary_key(child.oid());
            let mut ties: Vec<_> = key
                .iter()
                .map(|name| format!("t.{}", quote_ident(name)))
                .collect();
            if ties.is_empty() {
                ties.push(format!("{value}::text COLLATE \"C\""));
            }
            rollup
                .order
                .iter()
                .cloned()
                .chain(ties.into_iter().map(Sort::ascending))
                .collect()
        }
        RollupKind::Count | RollupKind::Sum | RollupKind::Average | RollupKind::Distinct => {
            Vec::new()
        }
    }
}

/// Returns `Method::Divide` for a validated `avg(x)` if `all` also has an incrementally updated
/// `sum(x)` and `count(x)` with the same filter. `count(*)` suffices if `x` is NOT NULL.
fn average_by_division(
    average: &Rollup,
    all: &[&Rollup],
    resolved: &[RollupSql],
    child: &OpenRelation,
) -> Option<Method> {
    if average.kind != RollupKind::Average || average.pending {
        return None;
    }

    let is_never_null = average
        .value
        .as_ref()
        .is_some_and(|name| constraints::has_no_nulls(child.oid(), &catalog::column(child, name)));
    let find = |kind: RollupKind| {
        all.iter().zip(resolved).position(|(other, sql)| {
            let argument = other.argument();
            other.kind == kind
                && matches!(sql.method, Method::Add { .. })
                && other.filter == average.filter
                && (argument == average.argument() || argument.is_none() && is_never_null)
        })
    };

    Some(Method::Divide {
        sum: find(RollupKind::Sum)?,
        count: find(RollupKind::Count)?,
    })
}

/// Returns the decimal places of a type and its modifier: 2 for `numeric(12, 2)`, `i32::MAX` for
/// unconstrained `numeric`, and 0 for other types.
fn scale(of: (Oid, i32)) -> i32 {
    match of {
        // The scale is a signed number in the low 11 bits, so sign-extend it for types such as
        // `numeric(5, -2)`.
        (pg_sys::NUMERICOID, modifier @ 0..) => {
            (((modifier - pg_sys::VARHDRSZ) & 0x7ff) ^ 1024) - 1024
        }
        (pg_sys::NUMERICOID, _) => i32::MAX,
        _ => 0,
    }
}

/// Raises 42703 if `table` lacks the column. The error also reports `child`, whose rollups need it.
fn column(table: &OpenRelation, name: &str, child: &OpenRelation) -> Column {
    if !catalog::has_column(table, name) {
        error::raise(errors::column_missing(
            name,
            &qualified_name(table),
            &qualified_name(child),
        ));
    }
    catalog::column(table, name)
}

/// Returns the column's default as SQL if it is immutable, so `None` for `now()`.
pub fn constant_default(parent: &OpenRelation, column: &str) -> Option<String> {
    let default = defaults::effective(parent.oid(), &catalog::column(parent, column))?;
    Expression::resolve(&default, parent)
        .is_immutable
        .then_some(default)
}

/// Returns the rollup's value for a parent without children, as SQL: 0 for counts and sums, and
/// otherwise the column's constant default. `None` means NULL.
pub fn empty_value(rollup: &Rollup, parent: &OpenRelation) -> Option<String> {
    if rollup.kind.starts_at_zero() {
        Some("0".to_owned())
    } else {
        constant_default(parent, &rollup.column)
    }
}

/// Looks up a table by a qualified, quoted name such as `public."Posts"`.
pub fn find_table(name: &str) -> Option<Oid> {
    RelationName::parse(name)?.find()
}

/// Returns the parent's unique index on `key`, if a foreign key guarantees that each child's parent
/// exists at the end of every statement.
///
/// Returns `None` for a partitioned parent, because a child can then reference a row that its
/// REPEATABLE READ transaction does not see.
pub fn referenced_index(child: Oid, parent: Oid, key: &[(String, String)]) -> Option<Oid> {
    if lookup::is_partitioned(parent) {
        return None;
    }
    enforced_index(child, parent, key)
}

/// Returns the unique index of `target` on `key`, if a foreign key guarantees that the rows which
/// `table` references exist at the end of every statement. Each pair of `key` has the referencing
/// column first.
fn enforced_index(table: Oid, target: Oid, key: &[(String, String)]) -> Option<Oid> {
    let pairs = key.iter().map(|(reference, key)| {
        lookup::column_number(table, reference).zip(lookup::column_number(target, key))
    });
    let pairs = pairs.collect::<Option<Vec<_>>>()?;

    let mut keys = constraints::foreign_keys(table);
    keys.retain(|one| one.always_holds && !one.is_temporal && one.referenced == target);
    keys.into_iter().find_map(|one| {
        let own: Vec<_> = one
            .columns
            .into_iter()
            .zip(one.referenced_columns)
            .collect();
        if !pairs.iter().all(|pair| own.contains(pair)) {
            return None;
        }
        if own.len() == pairs.len() {
            return Some(one.index);
        }

        // The foreign key has extra columns, such as `(post_id, tenant)` for the key `post_id`.
        // PostgreSQL does not check rows with a NULL `tenant`, so require NOT NULL on the extra
        // columns.
        let is_further = |column: &Column| {
            own.iter()
                .any(|pair| pair.0 == column.number && !pairs.contains(pair))
        };
        let mut further = columns::all(table).into_iter().filter(is_further);
        if !further.all(|column| constraints::has_no_nulls(table, &column)) {
            return None;
        }
        constraints::unique_index(target, &pairs.iter().map(|pair| pair.1).collect::<Vec<_>>())
    })
}

pub fn is_partition(table: Oid, root: Oid) -> bool {
    lookup::ancestors(table).contains(&root)
}

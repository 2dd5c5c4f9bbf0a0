//! Checks whether a rollup's definition fits its parent and child tables. `create_rollup`, the
//! commit of a migration and `status()` all use these checks. `check.table` is the child table.

use super::{key, other_table};
use crate::attachment::names::parse_expression;
use crate::attachment::problem::{ProblemCollector, are_comparable};
use crate::attachment::table::{Table, TableColumn};
use crate::engines::rollup::order;
use crate::engines::rollup::resolve::{INTEGERS, is_copy, primary_key};
use crate::engines::rollup::spec::{FIRST, PARENT, PROTECT, Rollup, RollupKind};
use crate::error::{attachment::virtual_column, rollup as errors};
use crate::pg::catalog::columns;
use crate::pg::catalog::constraints::{self, KeyAction};
use crate::pg::catalog::defaults;
use crate::pg::catalog::lookup::RelationName;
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

pub fn check_rollup(check: &mut ProblemCollector, rollup: &Rollup) -> Option<()> {
    let child = check.table;
    let parent = Table::parse(&rollup.parent)?;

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
    // The child's triggers update the parent as the child's owner, so both tables need the same
    // owner.
    check.expect_same_owner(&parent);

    check.expect_stored_columns(|name, _| {
        let references = rollup.key.iter().map(|(reference, _)| reference);
        references.chain(&rollup.value).any(|read| read == name)
    });
    check_column(check, rollup, &parent)?;
    check_key(check, rollup, &parent)?;
    check_foreign_keys(check, rollup, &parent);
    check_filter(check, rollup, &parent);

    check.expect_trigger(&parent, PARENT);
    if rollup.protect {
        check.expect_trigger(&parent, PROTECT);
        if check.wants_warnings && order::needs_first_trigger(parent.oid) {
            check.expect_trigger(&parent, FIRST);
        }
    }
    check.warn_of_unpinned_triggers(
        &parent,
        TableWrite::Update(std::slice::from_ref(&rollup.column)),
    );
    Some(())
}

/// Rejects a table, or a partition of it, with ON COMMIT DELETE ROWS, because that deletion fires
/// no trigger.
fn refuse_emptied(check: &mut ProblemCollector, table: &Table) {
    for emptied in emptied_tables::all().into_iter().filter_map(Table::of) {
        if emptied.oid == table.oid || lookup::ancestors(emptied.oid).contains(&table.oid) {
            check.refuse(errors::emptied_at_commit(&emptied.name.to_string()));
        }
    }
}

/// Returns the category of a type, such as `A` for arrays or `S` for strings.
fn category(type_oid: Oid) -> String {
    let sql = "SELECT typcategory::text FROM pg_type WHERE oid = $1";
    Snapshot::Latest
        .run(|| query::values::<String>(sql, &[type_oid.into()]))
        .concat()
}

fn check_column(check: &mut ProblemCollector, rollup: &Rollup, parent: &Table) -> Option<()> {
    let name = &rollup.column;
    let column = parent.column(&rollup.column)?;

    let is_average = rollup.kind == RollupKind::Average;
    let fits = rollup.kind.selects_one_row()
        || EXACT.contains(&column.base_type)
        || is_average && FLOATING.contains(&column.base_type);
    if column.is_generated {
        check.refuse(errors::counter_generated(name, &column.table));
    } else if !fits {
        check.refuse(errors::counter_type(name, &column.table, &column.type_name));
    }

    if rollup.key.iter().any(|(_, key)| key == name) {
        check.refuse(errors::counter_in_key(name, &column.table));
    }
    if !rollup.kind.starts_at_zero() && column.not_null && !has_constant_default(parent, &column) {
        check.refuse(errors::average_not_null(name, &column.table));
    }

    for key in &rollup.order {
        check_expression(check, &key.expression);
    }
    check_argument(check, rollup, &column)
}

fn has_constant_default(parent: &Table, column: &TableColumn) -> bool {
    let default = || {
        columns::named(parent.oid, &column.name)
            .and_then(|one| defaults::effective(parent.oid, &one))
            .unwrap_or_default()
    };
    column.has_default
        && parse_expression(parent, default).is_ok_and(|default| default.is_immutable)
}

fn check_argument(
    check: &mut ProblemCollector,
    rollup: &Rollup,
    column: &TableColumn,
) -> Option<()> {
    let Some(sql) = rollup.argument() else {
        return Some(());
    };
    let (title, base, type_name) = match &rollup.value {
        Some(name) => {
            let value = check.table.column(name)?;
            let title = format!("column \"{name}\" of {}", value.table);
            (title, value.base_type, value.type_name)
        }
        None => {
            let base = catalog::base_type(check_expression(check, &sql)?.type_oid);
            (
                format!("\"{sql}\""),
                base,
                catalog::short_type_name(base, -1),
            )
        }
    };

    match rollup.kind {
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

    // `min`, `max`, `first` and `last` cast a child's value to the column's type. Require an
    // immutable cast, either within one type category or to a string type.
    if rollup.kind.selects_one_row() && base != column.base_type {
        let cast = || format!("({sql})::{}", catalog::type_name(column.base_type, -1));
        if ![category(base), "S".to_owned()].contains(&category(column.base_type))
            || !parse_expression(check.table, cast).is_ok_and(|cast| cast.is_immutable)
        {
            check.refuse(errors::value_does_not_fit(
                &column.name,
                &column.table,
                &column.type_name,
                &type_name,
            ));
        }
    }
    Some(())
}

/// Rejects an expression that is not immutable, such as `now()`, or that reads a virtual generated
/// column. Returns `None` if it cannot be parsed.
fn check_expression(check: &mut ProblemCollector, sql: &str) -> Option<Expression> {
    let parsed = parse_expression(check.table, || sql.to_owned()).ok()?;
    if parsed.has_subquery {
        let call = other_table::copying_call(sql, check.table.oid);
        check.refuse(errors::subquery(sql, &call));
    } else if !parsed.is_immutable {
        check.refuse(errors::filter_not_immutable(sql));
    }
    check.expect_stored_columns(|_, number| parsed.columns.contains(&number));
    Some(parsed)
}

/// Requires a unique constraint or index on the parent's key that is neither deferrable nor
/// temporal, unless the rollup is a copy. Also requires types that can be compared with the child's
/// referencing columns.
fn check_key(check: &mut ProblemCollector, rollup: &Rollup, parent: &Table) -> Option<()> {
    let key: Vec<_> = rollup.key.iter().map(|(_, key)| key.clone()).collect();
    let mut foreign_keys = constraints::foreign_keys(check.table.oid).into_iter();
    if let Some(temporal) = foreign_keys.find(|one| {
        one.is_temporal
            && one.referenced == parent.oid
            && one.referenced_names().iter().all(|name| key.contains(name))
    }) {
        check.refuse(errors::temporal_key(&temporal.name(), &rollup.parent));
    } else if !check.is_unique(parent, &key) {
        check_copy(check, rollup, parent, &key.join(", "));
    }

    for (reference, key) in &rollup.key {
        let reference = check.table.column(reference)?;
        let key = parent.column(key)?;
        // The parent's triggers would see NULL as the old and the new key.
        if key.is_virtual {
            check.refuse(virtual_column(&key.name, &key.table));
        }
        if are_comparable(&key, &reference) {
            continue;
        }

        // In a copy, the parent's column is the one that refers to the other table.
        let (text, id, argument) = if is_copy(rollup, check.table.oid, parent.oid) {
            (&key, &reference, "parent_key")
        } else {
            (&reference, &key, "child_key")
        };
        if let Some(statement) = add_typed_id(text, id) {
            check.refuse(errors::id_stored_as_text(
                &text.name,
                &text.table,
                &text.type_name,
                &id.table,
                &id.type_name,
                argument,
                &statement,
            ));
        } else {
            let is_list = category(reference.base_type) == "A" && category(key.base_type) != "A";
            let mismatch = if is_list {
                errors::array_key
            } else {
                errors::keys_do_not_compare
            };
            check.refuse(mismatch(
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

/// Rejects a foreign key that contradicts the rollup's key, and ON DELETE CASCADE on its column.
/// With that on `topics.last_reply_id`, deleting the last reply would delete the topic.
fn check_foreign_keys(check: &mut ProblemCollector, rollup: &Rollup, parent: &Table) {
    let child = check.table.oid;
    let title = rollup.title();
    if !rollup.ignores_foreign_key
        && let Some(other) = key::contradicting_foreign_key(child, parent.oid, &rollup.key)
    {
        let name = catalog::quote_ident(&other.name());
        check.refuse_unless_repair(errors::other_foreign_key(&name, &title));
    }
    for key in constraints::foreign_keys(parent.oid) {
        if key.on_delete == KeyAction::Cascade && key.column_names().contains(&rollup.column) {
            let name = catalog::quote_ident(&key.name());
            let referenced = RelationName::of(key.referenced).unwrap_or_default();
            check.refuse_unless_repair(errors::cascading_column(
                &name,
                &title,
                &referenced.to_string(),
            ));
        }
    }
}

/// Returns the statement that adds a generated column with the type of `id`, for a generic foreign
/// key that stores ids as `text`. The same column can hold the slugs of other tables, for which a
/// plain cast would fail, so those become NULL.
fn add_typed_id(text: &TableColumn, id: &TableColumn) -> Option<String> {
    if ![pg_sys::TEXTOID, pg_sys::VARCHAROID].contains(&text.base_type) {
        return None;
    }

    let column = catalog::quote_ident(&text.name);
    let (type_name, pattern, value) = if INTEGERS.contains(&id.base_type) {
        let limit = i64::MAX;
        let value =
            format!("CASE WHEN abs({column}::numeric) <= {limit} THEN {column}::bigint END");
        ("bigint", "^-?[0-9]{1,19}$", value)
    } else if id.base_type == pg_sys::UUIDOID {
        (
            "uuid",
            "^([0-9a-fA-F]{4}-?){7}[0-9a-fA-F]{4}$",
            format!("{column}::uuid"),
        )
    } else {
        return None;
    };

    // Regular expressions reject a nondeterministic collation.
    Some(format!(
        "ALTER TABLE {} ADD COLUMN {} {type_name} GENERATED ALWAYS AS \
         (CASE WHEN {column} COLLATE \"C\" ~ '{pattern}' THEN {value} END) STORED",
        text.table,
        catalog::quote_ident(&format!("{}_as_{type_name}", text.name))
    ))
}

/// Checks a rollup whose `key` is not unique in the parent. It must copy a value from the one child
/// row that a parent references, and each parent needs a primary key by which it can be recounted.
fn check_copy(check: &mut ProblemCollector, rollup: &Rollup, parent: &Table, key: &str) {
    let child_key = rollup.key.iter().map(|(column, _)| column);
    if !rollup.kind.selects_one_row() || !check.is_unique(check.table, child_key) {
        return check.refuse(errors::key_not_unique(key, &rollup.parent));
    }

    let identity = primary_key(parent.oid);
    if identity.is_empty() || identity.contains(&rollup.column) {
        check.refuse(errors::copy_without_identity(
            key,
            &rollup.parent,
            &rollup.column,
        ));
    }
}

fn check_filter(check: &mut ProblemCollector, rollup: &Rollup, parent: &Table) {
    let Some(sql) = &rollup.filter else { return };
    let Some(filter) = check_expression(check, sql) else {
        return;
    };
    if catalog::base_type(filter.type_oid) != pg_sys::BOOLOID {
        check.refuse(errors::filter_not_boolean(sql));
    }

    let target = lookup::column_number(parent.oid, &rollup.column);
    if check.table.oid == parent.oid
        && target.is_some_and(|number| filter.columns.contains(&number))
    {
        check.refuse(errors::filter_by_counter(sql, &rollup.column));
    }
}

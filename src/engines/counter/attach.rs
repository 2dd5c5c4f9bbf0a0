//! Creates and drops counters.

use super::group::is_zero;
use super::recount::{correct_all, require_latest};
use super::registry::{self, children_of, counters_of};
use super::resolve::{default_of, find_table, groups, type_name};
use super::spec::{COUNTER_COMMENT, Children, Counter, CounterKind, Counters};
use crate::attachment::argument;
use crate::error::{self, counter as errors};
use crate::pg::catalog::{self, open, qualified_name, quote_ident, quote_literal, run};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role_restricted, with_settings};
use crate::pg::expression::Expression;
use crate::pg::triggers::create_statement_triggers;
use crate::pg::unpinned::{self, Write};
use crate::pg::upkeep::upkeep;
use pgrx::prelude::*;
use pgrx::{PgRelation, pg_sys};

const INTEGERS: [pg_sys::Oid; 3] = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];

/// PostgreSQL refuses to alter a table that is open, so tables are opened only while they are read.
pub fn name_of(table: pg_sys::Oid) -> String {
    qualified_name(&open(table))
}

/// Keeps other sessions from writing until the transaction ends. They lock a child before its parent, too.
fn lock(child: pg_sys::Oid, parent: pg_sys::Oid) {
    run(&format!(
        "LOCK TABLE {}, {} IN SHARE ROW EXCLUSIVE MODE",
        name_of(child),
        name_of(parent)
    ));
}

/// Attaches counters to a child, in the place of those of the same columns, and counts them. The counters have one parent.
pub fn create(child: pg_sys::Oid, parent: pg_sys::Oid, mut counters: Vec<Counter>) {
    for counter in &mut counters {
        check(counter, &open(child), &open(parent));
    }
    lock(child, parent);
    let mut spec = counters_of(&open(child));
    for new in &counters {
        refuse_second_counter(new, child, parent);
        // A parent that does not exist was renamed.
        spec.counters.retain(|old| {
            old.column != new.column
                || (old.parent != new.parent && find_table(&old.parent).is_some())
        });
    }
    spec.counters.extend(counters.iter().cloned());
    // Attaching a counter again must not look like a change.
    spec.counters
        .sort_by(|a, b| (&a.parent, &a.column).cmp(&(&b.parent, &b.column)));
    write_triggers(child, parent, spec);
    for counter in &counters {
        replace_comment(parent, &counter.column, None, Some(COUNTER_COMMENT));
    }
    let columns = Vec::from_iter(counters.iter().map(|counter| counter.column.clone()));
    unpinned::warn(parent, Write::Update(&columns));
    let owner = catalog::owner(&open(child));
    as_role_restricted(owner, || {
        with_settings(&[SAFE_SEARCH_PATH], || {
            let spec = Counters {
                counters,
                partition_of: None,
            };
            let groups = groups(&spec, &open(child));
            Spi::connect_mut(|client| {
                for group in groups {
                    upkeep(|| correct_all(client, &group, None));
                    require_latest(&group, &group.all_parents(), &[]);
                }
            });
        });
    });
}

/// Takes away the counter of a column.
pub fn drop(child: pg_sys::Oid, key: &[String], parent: pg_sys::Oid, column: &str) {
    for table in [child, parent] {
        catalog::require_owner(&open(table));
    }
    lock(child, parent);
    let (child_name, parent_name) = (name_of(child), name_of(parent));
    let mut spec = counters_of(&open(child));
    let before = spec.counters.len();
    spec.counters.retain(|counter| {
        counter.parent != parent_name
            || counter.column != column
            || !counter.key.iter().map(|(child, _)| child).eq(key)
    });
    if spec.counters.len() == before {
        error::raise(errors::no_such_counter(column, &parent_name, &child_name));
    }
    write_triggers(child, parent, spec);
    replace_comment(parent, column, Some(COUNTER_COMMENT), None);
}

/// Changes the comment on a column from `old` to `new`. Another comment stays.
fn replace_comment(table: pg_sys::Oid, column: &str, old: Option<&str>, new: Option<&str>) {
    let change = "SELECT format('COMMENT ON COLUMN %s.%I IS %L', attrelid::regclass, attname, $4) FROM pg_attribute
                  WHERE attrelid = $1 AND attname = $2 AND col_description(attrelid, attnum) IS NOT DISTINCT FROM $3";
    let arguments = [table.into(), column.into(), old.into(), new.into()];
    catalog::values::<String>(change, &arguments)
        .iter()
        .for_each(|change| run(change));
}

/// Creates or drops the triggers of a child, its partitions and one of its parents.
fn write_triggers(child: pg_sys::Oid, parent: pg_sys::Oid, mut spec: Counters) {
    let (child_name, parent_name) = (name_of(child), name_of(parent));
    let is_counted = spec.counters.iter().any(|one| one.parent == parent_name);
    let partitions = catalog::values::<pg_sys::Oid>(
        "SELECT relid::oid FROM pg_partition_tree($1) WHERE relid <> $1 ORDER BY 1",
        &[child.into()],
    );
    write_child_triggers(child, &spec);
    spec.partition_of = Some(child_name.clone());
    for partition in partitions {
        write_child_triggers(partition, &spec);
    }
    let mut children = registry::named_children(&open(parent));
    children.retain(|name| *name != child_name && find_table(name).is_some());
    if is_counted {
        children.push(child_name);
        children.sort_unstable();
    }
    let trigger = registry::PARENT;
    if children.is_empty() {
        return run(&format!(
            "DROP TRIGGER IF EXISTS {trigger} ON {parent_name}"
        ));
    }
    let argument = quote_literal(&argument::write(&Children { children }));
    run(&format!(
        "CREATE OR REPLACE TRIGGER {trigger} AFTER INSERT OR UPDATE ON {parent_name} \
         FOR EACH ROW EXECUTE FUNCTION community_core.{trigger}({argument})"
    ));
}

fn write_child_triggers(table: pg_sys::Oid, spec: &Counters) {
    let name = name_of(table);
    if !spec.counters.is_empty() {
        let argument = quote_literal(&argument::write(spec));
        return create_statement_triggers(&name, registry::CHILD, &argument);
    }
    let triggers = registry::child_triggers(&open(table));
    for trigger in triggers {
        run(&format!("DROP TRIGGER {} ON {name}", trigger.name));
    }
}

/// Two counters of one column would undo each other.
fn refuse_second_counter(new: &Counter, child: pg_sys::Oid, parent: pg_sys::Oid) {
    for other in children_of(&open(parent)) {
        let other_name = name_of(other);
        for old in counters_of(&open(other)).counters {
            let is_same = other == child && old.key == new.key;
            if !is_same && old.parent == new.parent && old.column == new.column {
                let key: Vec<_> = old.key.iter().map(|(child, _)| child.as_str()).collect();
                error::raise(errors::counted_already(
                    &new.column,
                    &new.parent,
                    &other_name,
                    &key.join(", "),
                ));
            }
        }
    }
}

/// Raises for what keeps a counter from being right, and resolves its filter.
fn check(counter: &mut Counter, child: &PgRelation, parent: &PgRelation) {
    let (child_name, parent_name) = (qualified_name(child), qualified_name(parent));
    for table in [child, parent] {
        catalog::require_owner(table);
        let inherits = "SELECT true FROM pg_inherits AS i JOIN pg_class AS c ON c.oid = i.inhrelid
             WHERE NOT c.relispartition AND $1 IN (i.inhrelid, i.inhparent)";
        if !catalog::values::<bool>(inherits, &[table.oid().into()]).is_empty() {
            error::raise(errors::inheritance(&qualified_name(table)));
        }
    }
    // The triggers of the child write the parent as the child's owner.
    if catalog::owner(child) != catalog::owner(parent) {
        error::raise(errors::owners_differ(&child_name, &parent_name));
    }
    let references = counter.key.iter().map(|(child, _)| child);
    for name in references.chain(&counter.value) {
        if catalog::column(child, name).generated == b'v' {
            error::raise(errors::virtual_column(name, &child_name));
        }
    }
    check_figure(counter, child, parent);
    check_key(counter, parent);
    if let Some(filter) = &counter.filter {
        let condition = Expression::resolve(filter, child);
        if condition.type_oid != pg_sys::BOOLOID {
            error::raise(errors::filter_not_boolean(filter));
        }
        if !condition.is_immutable {
            error::raise(errors::filter_not_immutable(filter));
        }
        let number = catalog::column(parent, &counter.column).number;
        if child.oid() == parent.oid() && condition.columns.contains(&number) {
            error::raise(errors::filter_by_counter(filter, &counter.column));
        }
        counter.filter = Some(condition.sql);
    }
}

/// Checks the types and defaults of the columns.
fn check_figure(counter: &Counter, child: &PgRelation, parent: &PgRelation) {
    let (name, parent_name) = (&counter.column, qualified_name(parent));
    let column = catalog::column(parent, name);
    let is_average = counter.kind == CounterKind::Average;
    let is_exact = |type_oid| INTEGERS.contains(&type_oid) || type_oid == pg_sys::NUMERICOID;
    let fits = is_exact(column.type_oid)
        || is_average && [pg_sys::FLOAT4OID, pg_sys::FLOAT8OID].contains(&column.type_oid);
    if !fits || column.generated != 0 {
        let found = type_name(&column);
        error::raise(errors::counter_type(name, &parent_name, &found));
    }
    if counter.key.iter().any(|(_, key)| key == name) {
        error::raise(errors::counter_in_key(name, &parent_name));
    }
    let default = default_of(parent, &column);
    if is_average && column.not_null && default.is_none() {
        error::raise(errors::average_not_null(name, &parent_name));
    }
    // A running counter works without its default, which Django drops.
    let is_running = || {
        let is_same = |old: &Counter| old.parent == counter.parent && old.column == *name;
        counters_of(child).counters.iter().any(is_same)
    };
    if !is_average && !default.as_deref().map_or_else(is_running, is_zero) {
        let quoted = quote_ident(name);
        error::raise(errors::counter_default(name, &parent_name, &quoted));
    }
    if let Some(value) = &counter.value {
        let column = catalog::column(child, value);
        if !is_exact(catalog::base_type(column.type_oid)) {
            let (child, found) = (qualified_name(child), type_name(&column));
            error::raise(errors::value_type(value, &child, &found));
        }
    }
}

/// Checks that the parent's key is unique at the end of each row.
fn check_key(counter: &Counter, parent: &PgRelation) {
    let key: Vec<_> = counter.key.iter().map(|(_, key)| key.clone()).collect();
    for name in &key {
        catalog::column(parent, name);
    }
    let unique = "SELECT true FROM pg_index AS i WHERE i.indrelid = $1 AND i.indisunique AND i.indisvalid
           AND i.indimmediate AND i.indpred IS NULL AND i.indexprs IS NULL
           AND (SELECT array_agg(a.attname::text ORDER BY a.attname::text) FROM pg_attribute AS a
                WHERE a.attrelid = i.indrelid AND a.attnum = ANY ((i.indkey::int2[])[0:i.indnkeyatts - 1]))
             = (SELECT array_agg(k ORDER BY k) FROM unnest($2) AS k)";
    let arguments = [parent.oid().into(), key.clone().into()];
    if catalog::values::<bool>(unique, &arguments).is_empty() {
        let parent = qualified_name(parent);
        error::raise(errors::key_not_unique(&key.join(", "), &parent));
    }
}

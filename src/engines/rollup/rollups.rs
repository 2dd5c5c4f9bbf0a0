//! The SQL functions that create, preview, list and drop rollups of any aggregate. The parent table
//! stores the value, and the child table has the aggregated rows.

use super::registry;
use super::repair::inspect;
use super::resolve::groups;
use super::setup::attach;
use super::setup::request::Request;
use super::spec::{Rollup, Rollups};
use crate::attachment::check;
use crate::attachment::table::Table;
use crate::error::attachment::owners_differ;
use crate::error::{self, required, rollup as errors};
use crate::pg::arguments::{Regclass, Texts};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, open};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::rewrite;
use pgrx::prelude::*;

fn request(
    parent: Option<Regclass>,
    column: Option<String>,
    aggregate: Option<String>,
    child: Option<Regclass>,
    child_key: Option<Texts>,
    parent_key: Option<Texts>,
    filter: Option<String>,
) -> Request {
    Request {
        parent: required(parent, "parent").oid(),
        column: required(column, "column"),
        aggregate: required(aggregate, "aggregate"),
        child: required(child, "child").oid(),
        child_key: child_key.map(|Texts(key)| key),
        parent_key: parent_key.map(|Texts(key)| key),
        filter,
    }
}

#[pg_extern(volatile, parallel_unsafe)]
#[allow(clippy::too_many_arguments)]
fn create_rollup(
    parent: Option<Regclass>,
    column: Option<String>,
    aggregate: Option<String>,
    child: Option<Regclass>,
    child_key: default!(Option<Texts>, "NULL"),
    parent_key: default!(Option<Texts>, "NULL"),
    filter: default!(Option<String>, "NULL"),
    protect: default!(Option<bool>, "true"),
    at_commit: default!(Option<bool>, "false"),
    validate: default!(Option<bool>, "true"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    let request = request(
        parent, column, aggregate, child, child_key, parent_key, filter,
    );
    refuse_partial_child(&Table::existing(request.child));

    let rollup = Rollup {
        protect: required(protect, "protect"),
        at_commit: required(at_commit, "at_commit"),
        pending: !required(validate, "validate"),
        ..request.rollup()
    };
    attach::create(request.child, request.parent, rollup);
}

/// Rejects a child table that is itself a partition, because a write through its partitioned table
/// would not fire its statement triggers. Also rejects a child whose partition has another owner,
/// because that partition's triggers would update the parent as that role.
fn refuse_partial_child(child: &Table) {
    let name = child.name.to_string();
    if child.has_parent_table() && !child.inherits() {
        error::raise(errors::child_is_partition(&name));
    }
    let partitions = lookup::partitions(child.oid).into_iter();
    let mut partitions = partitions.filter_map(Table::of);
    if let Some(partition) = partitions.find(|one| one.owner != child.owner) {
        error::raise(owners_differ(&name, &partition.name.to_string()));
    }
}

#[pg_extern(stable, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn compare_rollup(
    parent: Option<Regclass>,
    column: Option<String>,
    aggregate: Option<String>,
    child: Option<Regclass>,
    child_key: default!(Option<Texts>, "NULL"),
    parent_key: default!(Option<Texts>, "NULL"),
    filter: default!(Option<String>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(key, Option<String>),
        name!(stored, Option<String>),
        name!(actual, Option<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let request = request(
        parent, column, aggregate, child, child_key, parent_key, filter,
    );
    let spec = Rollups::of(request.rollup());
    check::require_valid(request.child, &spec);

    let rows = rewrite::lock_and_read(&[request.child, request.parent], || {
        let child = open(request.child);
        as_owner(catalog::owner(&child), || {
            let differences = groups(&spec, &child).pop().map(|group| group.differences());
            differences
                .map(|sql| query::rows(&sql, &[], |row| (row.get(1), row.get(5), row.get(6))))
        })
    });
    TableIterator::new(rows.unwrap_or_default())
}

#[pg_extern(volatile, parallel_unsafe)]
fn drop_rollup(parent: Option<Regclass>, column: Option<String>) {
    let _snapshot = Snapshot::PerQuery.enter();
    let parent = required(parent, "parent").oid();
    let column = required(column, "column");
    catalog::require_own_table(parent);

    let mut all = registry::of_parent(parent).into_iter();
    let Some((child, _)) = all.find(|(_, rollup)| rollup.column == column) else {
        error::raise(errors::no_such_rollup(&column, &attach::name_of(parent)))
    };
    attach::drop(child, parent, &column);
}

#[pg_extern(stable, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn rollups(
    parent: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(parent, String),
        name!(column_name, String),
        name!(aggregate, String),
        name!(child, String),
        name!(child_key, Vec<String>),
        name!(parent_key, Vec<String>),
        name!(filter, Option<String>),
        name!(protect, bool),
        name!(at_commit, bool),
        name!(validated, bool),
        name!(problem, Option<String>),
        name!(definition, String),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let attached = inspect::attached(parent.map(Regclass::oid)).into_iter();
    TableIterator::new(attached.map(|one| {
        let aggregate = one.rollup.aggregate();
        let definition = format!(
            "SELECT community_core.{}",
            one.rollup.create_call(&one.child)
        );

        let Rollup {
            parent,
            column,
            key,
            filter,
            protect,
            at_commit,
            pending,
            ..
        } = one.rollup;
        let (child_key, parent_key) = key.into_iter().unzip();
        (
            parent,
            column,
            aggregate,
            one.child,
            child_key,
            parent_key,
            filter,
            protect,
            at_commit,
            !pending,
            one.problem,
            definition,
        )
    }))
}

extension_sql_file!(
    "../../../sql/extension/rollups.sql",
    name = "rollup_comments",
    requires = [
        create_rollup,
        compare_rollup,
        drop_rollup,
        rollups,
        validate_rollups_step,
        require_commits
    ]
);

//! The notices and warnings that are raised when a rollup is created. The parent table, such as
//! `posts`, has the rollup column, and the child table, such as `comments`, has the aggregated
//! rows.

use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::queries::indexes::Indexes;
use crate::engines::rollup::queries::rollup_sql::Method;
use crate::engines::rollup::registry::{self, rollups_of};
use crate::engines::rollup::resolve::{find_table, is_copy};
use crate::engines::rollup::spec::{Rollup, RollupKind};
use crate::error::rollup as errors;
use crate::pg::catalog::constraints::{self, ForeignKey, KeyAction};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, open, qualified_name, quote_ident};
use crate::pg::query;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Finds the application's triggers on child $1 or parent $2 whose code seems to assign to the
/// parent's column $3.
const WRITERS: &str = r#"
SELECT quote_ident(t.trigger_name), t.table_id::regclass::text
FROM @triggers@ t JOIN pg_proc f ON f.oid = t.function_id, pg_class p,
     LATERAL (SELECT '"?' || regexp_replace($3, '\W', '\\\&', 'g') || '"?\s*') AS c (pattern),
     LATERAL (SELECT regexp_replace(f.prosrc, '--[^\n]*', '', 'g')) AS s (code)
WHERE t.table_id IN ($1, $2) AND p.oid = $2 AND NOT t.is_internal AND t.is_enabled
  AND t.own_function IS NULL
  AND (s.code ~* ('(\mset\s|,)\s*' || c.pattern || '=') AND position(lower(p.relname) IN lower(s.code)) > 0
       OR t.table_id = $2 AND s.code ~* ('(;|\mbegin|\mthen|\melse)\s*new\.' || c.pattern || ':?=')
       OR t.table_id = $1 AND s.code ~* '\mexecute\M'
          AND position('\x00'::bytea || convert_to($3, 'UTF8') || '\x00'::bytea IN '\x00'::bytea || t.arguments) > 0)
ORDER BY 2, 1"#;

/// Only a rollup with `protect => false` needs this, because the others ignore such writes.
pub fn warn_of_writers(rollup: &Rollup, child: Oid, parent: Oid) {
    let arguments = [child.into(), parent.into(), rollup.column.as_str().into()];
    let found = query::rows(WRITERS, &arguments, |row| {
        (row.required::<String>(1), row.required::<String>(2))
    });
    for (trigger, table) in found {
        errors::second_writer(&trigger, &table, &rollup.title()).report(PgLogLevel::WARNING);
    }
}

pub fn warn_of_missing_index(rollup: &Rollup, child: Oid, parent: Oid) {
    // A copy searches the parent table for the links of a thread. That needs the same index as a
    // count of those links.
    let count_of_links = Rollup {
        key: rollup.reversed_key(),
        ..Rollup::default()
    };
    let (search, table) = if is_copy(rollup, child, parent) {
        (&count_of_links, open(parent))
    } else {
        (rollup, open(child))
    };

    if let Some(statement) = Indexes::of(search, &table).missing() {
        errors::missing_index(&rollup.title(), &qualified_name(&table), &statement)
            .report(PgLogLevel::WARNING);
    }
}

const UNIQUE_INDEXES: &str = "
SELECT indexrelid::regclass::text
FROM pg_index WHERE indrelid = $1 AND $2 = ANY ((indkey::int2[])[:indnkeyatts - 1]) AND indisunique ORDER BY 1";

/// Warns of constraints on the rollup column that can harm writes to the child table. A unique
/// index can make each change lock the parent FOR UPDATE, which can deadlock. A foreign key without
/// an action, as on `last_comment_id`, rejects that comment's deletion.
pub fn warn_of_constraints(rollup: &Rollup, child: Oid, parent: Oid) {
    let title = rollup.title();
    let arguments = [
        parent.into(),
        catalog::lookup::column_number(parent, &rollup.column).into(),
    ];

    for key in constraints::declared_foreign_keys(Some(parent)) {
        // Django's foreign keys are checked at the commit. By then, an immediate rollup has
        // replaced the id of the deleted comment, or of its author.
        if key.defers_deletions && !rollup.at_commit && takes_id_of(rollup, child, key.referenced) {
            continue;
        }
        if key.on_delete == KeyAction::Refuse && key.column_names().contains(&rollup.column) {
            let table = RelationName::of(key.referenced)
                .unwrap_or_default()
                .to_string();
            errors::blocking_foreign_key(&quote_ident(&key.name()), &title, &table)
                .report(PgLogLevel::WARNING);
        }
    }

    for index in query::values::<String>(UNIQUE_INDEXES, &arguments) {
        errors::unique_column(&index, &title).report(PgLogLevel::WARNING);
    }
}

/// Checks whether the rollup can only get the id of an existing row of `referenced`. That table is
/// then the child itself, or the aggregated column has a foreign key to it, as `author_id` has in
/// `last(author_id ORDER BY id)`.
fn takes_id_of(rollup: &Rollup, child: Oid, referenced: Oid) -> bool {
    let covers_value = |key: &ForeignKey| {
        key.referenced == referenced
            && key.is_enforced
            && key.column_names() == rollup.value.as_slice()
    };
    referenced == child || constraints::foreign_keys(child).iter().any(covers_value)
}

/// Finds a unique index of table $1 that a foreign key could reference, and that has a column
/// outside the column numbers $2.
const SECOND_KEY: &str = "
SELECT indexrelid::regclass::text FROM pg_index
WHERE indrelid = $1 AND indisunique AND indpred IS NULL AND indexprs IS NULL AND NOT (indkey::int2[])[:indnkeyatts - 1] <@ $2
ORDER BY 1 LIMIT 1";

/// Raises a NOTICE if an ORM's UPDATE of all columns of a parent can deadlock with the INSERT of a
/// child. It is no warning, because most parents have a second unique key, such as a slug.
///
/// The option `protect` adds a BEFORE UPDATE trigger. PostgreSQL then locks the row FOR UPDATE
/// whenever SET lists a unique column, even an unchanged one. That conflicts with the lock of the
/// child's foreign key, unless the key is deferred.
pub fn report_whole_row_saves(rollup: &Rollup, child: Oid, parent: Oid) {
    for key in constraints::foreign_keys(child) {
        let names = key.column_names();
        let is_own =
            key.referenced == parent && rollup.key.iter().all(|(column, _)| names.contains(column));
        if !rollup.protect || !is_own || key.is_deferred {
            continue;
        }

        // Ignore the primary key: an ORM uses it in WHERE, and sets only the other columns.
        let unsaved = constraints::primary_key(parent)
            .map_or(key.referenced_columns.clone(), |own| own.columns);
        for index in query::values::<String>(SECOND_KEY, &[parent.into(), unsaved.into()]) {
            let child = qualified_name(&open(child));
            errors::whole_row_save(&rollup.parent, &index, &child, &quote_ident(&key.name()))
                .report(PgLogLevel::NOTICE);
        }
    }
}

/// Warns if sessions can no longer lock parent rows in one order, and may deadlock: the parent
/// table has rollups with and without `at_commit`, or the rollups form a cycle of tables.
pub fn warn_of_lock_order(rollup: &Rollup, child: Oid, parent: Oid) {
    let title = rollup.title();
    let mut others = registry::of_parent(parent).into_iter();
    if let Some((_, other)) = others.find(|(_, other)| other.at_commit != rollup.at_commit) {
        errors::mixed_timings(&title, &other.title()).report(PgLogLevel::WARNING);
    }

    // Do not warn about a table that is its own parent, as in a tree, because that cycle cannot be
    // avoided.
    if child != parent
        && let Some(path) = path(parent, child, &mut Vec::new())
    {
        let tables = [child].into_iter().chain(path).filter_map(RelationName::of);
        let tables: Vec<_> = tables.map(|name| name.to_string()).collect();
        errors::circle(&title, &tables.join(" -> ")).report(PgLogLevel::WARNING);
    }
}

/// Returns a chain of rollups from child table `from` to parent table `to`, such as
/// `[likes, posts, people]`, or `None` if there is none.
fn path(from: Oid, to: Oid, seen: &mut Vec<Oid>) -> Option<Vec<Oid>> {
    if from == to {
        return Some(vec![to]);
    }
    if seen.contains(&from) {
        return None;
    }
    seen.push(from);
    let counters = rollups_of(from).counters;
    let mut parents = counters.iter().filter_map(|one| find_table(&one.parent));
    let rest = parents.find_map(|parent| path(parent, to, seen))?;
    Some([vec![from], rest].concat())
}

/// Raises a NOTICE if a new sum or average must reread all of a parent's child rows on each write.
/// `groups` must be resolved as if validation had finished, because until then every rollup
/// rereads.
pub fn report_recounting(rollup: &Rollup, groups: &[Group]) {
    let resolved = groups.iter().filter(|group| group.parent == rollup.parent);
    let mut resolved = resolved.flat_map(|group| &group.rollups);
    if !resolved.any(|sql| sql.name == rollup.column && sql.method == Method::Reread) {
        return;
    }

    let remedy = match rollup.kind {
        RollupKind::Average => "keep a sum and a count of the same value beside it",
        RollupKind::Sum => "give it a type that holds the sum without rounding",
        RollupKind::Count
        | RollupKind::Distinct
        | RollupKind::Min
        | RollupKind::Max
        | RollupKind::First
        | RollupKind::Last => return,
    };
    errors::recounts_always(&rollup.title(), remedy).report(PgLogLevel::NOTICE);
}

//! Derives the order of an undo's writes from foreign keys and unique indexes.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. An [`Edge`] says that one write
//! must not run after another, as when a product is restored before its reviews.

use super::schedule::{Edge, EdgeKind};
use crate::engines::audit::images::ImageColumn;
use crate::engines::audit::{Operation, in_entry_format};
use crate::pg::catalog::constraints::{self, ForeignKey, KeyAction};
use crate::pg::catalog::{self};
use crate::pg::query::{self, Repeated};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::undo::assumed::key::AssumedKey;
use crate::undo::planning::target::{UndoTarget, numbered_elements};
use crate::undo::planning::write::UndoWrite;
use crate::undo::reading::packed_row::PackedRow;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};

pub struct TargetForeignKey {
    pub constraint: ForeignKey,
    /// The index of the referencing table in `UndoWriter::targets`, if the undo writes that table.
    pub child_target: Option<usize>,
    /// The index of the referenced table in `UndoWriter::targets`, if the undo writes that table.
    pub parent_target: Option<usize>,
    pub child_columns: Vec<String>,
    pub parent_columns: Vec<String>,
    /// The child's columns that ON DELETE SET NULL clears. Empty for any other action.
    pub nulled_columns: Vec<String>,
    /// Is set if the reference has no constraint. `child_columns` then has the id, and the type of
    /// a polymorphic key.
    pub assumed: Option<AssumedKey>,
}

const NULLED_COLUMNS: &str = "
SELECT oid, coalesce(confdelsetcols, conkey) FROM pg_constraint WHERE confdeltype = 'n'";

/// Returns all foreign keys of the database, with `child_target` and `parent_target` still unset.
pub fn foreign_keys() -> Vec<TargetForeignKey> {
    let nulled = query::rows(NULLED_COLUMNS, &[], |row| {
        (row.required(1), row.required(2))
    });
    let nulled: HashMap<Oid, Vec<i16>> = nulled.into_iter().collect();
    let keys = constraints::declared_foreign_keys(None).into_iter();
    keys.map(|key| TargetForeignKey {
        child_target: None,
        parent_target: None,
        child_columns: key.column_names(),
        parent_columns: key.referenced_names(),
        nulled_columns: nulled.get(&key.oid).map_or_else(Vec::new, |numbers| {
            catalog::lookup::column_names(key.table, numbers)
        }),
        assumed: None,
        constraint: key,
    })
    .collect()
}

/// Returns the values of `columns` before and after a write. A side is `None` if the row does not
/// exist then, or if a value is NULL or unknown. Both are `None` if the write changes none of them.
fn values<'a>(write: &'a UndoWrite, columns: &[String]) -> [Option<Vec<&'a str>>; 2] {
    let known =
        |value: Option<&'a str>| value.filter(|value| *value != "null" && write.changes(columns));
    [
        columns
            .iter()
            .map(|name| known(write.live.get(name)))
            .collect(),
        columns
            .iter()
            .map(|name| known(write.after(name)))
            .collect(),
    ]
}

impl TargetForeignKey {
    /// Treats those of the `columns` that belong to this key as if it had ON DELETE SET NULL.
    pub fn add_nulled_columns(&mut self, columns: &[(Oid, String)]) {
        for (table, name) in columns {
            if *table == self.constraint.table && self.child_columns.contains(name) {
                self.nulled_columns.push(name.clone());
            }
        }
    }

    /// Adds edges so that a parent key is written before the rows that will reference it, and
    /// removed after those that referenced it. If ON UPDATE CASCADE will revert a child's columns,
    /// adds them to the child's `cascaded`.
    pub fn order(&self, writes: &mut [UndoWrite], edges: &mut Vec<Edge>) {
        let of = |table| {
            writes
                .iter()
                .enumerate()
                .filter(move |(_, write)| Some(write.table) == table)
        };

        let mut leaving = HashMap::new();
        let mut arriving = HashMap::new();
        let mut cascaded = Vec::new();
        for (parent, write) in of(self.parent_target) {
            let [before, after] = values(write, &self.parent_columns);
            if let Some(values) = before {
                leaving.insert(values, parent);
            }
            if let Some(values) = after {
                arriving.insert(values, parent);
            }
        }

        for (child, write) in of(self.child_target) {
            let [before, after] = values(write, &self.child_columns);
            let left = before.and_then(|values| leaving.get(&values).copied());
            let joined = after.and_then(|values| arriving.get(&values).copied());
            let follows = self.constraint.on_update == KeyAction::Cascade && left == joined;
            let mut add = |first, then, kind| {
                if first != then {
                    edges.push(Edge { first, then, kind });
                }
            };
            match joined {
                Some(parent) if follows && parent != child => {
                    add(parent, child, EdgeKind::Cascade);
                    cascaded.push(child);
                }
                _ => {
                    if let Some(parent) = joined {
                        add(parent, child, EdgeKind::AfterStatement);
                    }
                    if let Some(parent) = left {
                        add(child, parent, EdgeKind::AfterStatement);
                    }
                }
            }
        }

        for child in cascaded {
            writes[child].cascaded.extend(self.child_columns.clone());
        }
    }
}

/// A unique index or an exclusion constraint, as SQL fragments that test whether two rows collide.
#[derive(Clone)]
pub struct UniqueIndex {
    pub table: usize,
    /// The columns that the index uses, including those in its expressions and its WHERE clause.
    pub columns: Vec<String>,
    /// A select list of the index's keys, such as `lower(email) AS v1, site_id AS v2`.
    values: String,
    /// The WHERE condition of a partial index, or `true`.
    predicate: String,
    /// SQL that is true if the index forbids rows `a` and `b` together, like `a.v1 = b.v1`.
    conflict: String,
    is_deferrable: bool,
    is_primary: bool,
    /// The bounds of the partition if only that partition has the index, or `true`.
    partition_bounds: String,
}

const UNIQUE_INDEXES: &str = "
SELECT ARRAY(SELECT unnest(i.indkey) UNION
             SELECT refobjsubid::int2 FROM pg_depend WHERE (classid, objid, refobjid) = ('pg_class'::regclass, i.indexrelid, i.indrelid)
             ORDER BY 1),
       parts.values, coalesce(pg_get_expr(i.indpred, i.indrelid), 'true'), parts.conflict, NOT i.indimmediate, i.indrelid, i.indisprimary,
       CASE WHEN i.indrelid <> $1[1] THEN pg_get_partition_constraintdef(i.indrelid) END
FROM pg_index i LEFT JOIN pg_constraint c ON (c.conindid, c.conrelid) = (i.indexrelid, i.indrelid) AND c.conexclop IS NOT NULL,
LATERAL (
    SELECT string_agg(format('%s AS v%s', pg_get_indexdef(i.indexrelid, n, false), n), ', '),
           string_agg(format('(a.v%1$s OPERATOR(%2$s.%3$s) b.v%1$s OR %4$L AND a.v%1$s IS NULL AND b.v%1$s IS NULL)',
                             n, o.oprnamespace::regnamespace, o.oprname, i.indnullsnotdistinct), ' AND ')
    FROM generate_series(1, i.indnkeyatts) n JOIN pg_operator o ON o.oid = coalesce(c.conexclop[n], (
        SELECT amopopr FROM pg_opclass k JOIN pg_amop ON (amopfamily, amoplefttype, amoprighttype, amopstrategy)
                                                       = (opcfamily, opcintype, opcintype, 3)
        WHERE k.oid = i.indclass[n - 1]))) parts (values, conflict)
WHERE i.indrelid = ANY ($1) AND (i.indisunique OR i.indisexclusion) AND parts.values IS NOT NULL
  AND (i.indrelid = $1[1] OR NOT EXISTS (SELECT FROM pg_inherits WHERE inhrelid = i.indexrelid))";

pub fn unique_indexes(table: usize, target: &UndoTarget) -> Vec<UniqueIndex> {
    query::rows(UNIQUE_INDEXES, &[target.relatives.clone().into()], |row| {
        let numbers = row.required::<Vec<i16>>(1);
        UniqueIndex {
            table,
            columns: catalog::lookup::column_names(row.required(6), &numbers),
            values: row.required(2),
            predicate: row.required(3),
            conflict: row.required(4),
            is_deferrable: row.required(5),
            is_primary: row.required(7),
            partition_bounds: row.text(8).unwrap_or("true".to_owned()),
        }
    })
}

impl UniqueIndex {
    /// Returns the index of each write whose new value another row has and keeps, with that row's
    /// primary key. Ignores collisions of the primary key itself, which `live_rows` checks.
    pub fn collisions(&self, target: &UndoTarget, writes: &[UndoWrite]) -> Vec<(usize, PackedRow)> {
        if self.is_primary && !target.key.is_empty() {
            return Vec::new();
        }
        let changing = writes
            .iter()
            .enumerate()
            .filter(|(_, write)| write.table == self.table && write.changes(&self.columns));
        let taking: Vec<_> = changing
            .clone()
            .filter(|(_, write)| self.columns.iter().all(|name| write.after(name).is_some()))
            .collect();
        if taking.is_empty() || self.columns.is_empty() {
            return Vec::new();
        }
        let freed: HashSet<_> = changing
            .map(|(_, write)| target.key_of(&write.live))
            .collect();

        // The primary key contains the partition key, which `partition_bounds` reads.
        let columns: BTreeSet<_> = self.columns.iter().chain(&target.key).collect();
        let columns: Vec<_> = columns.into_iter().cloned().collect();
        let sql = format!(
            r#"SELECT b.place, a.key
               FROM (SELECT u."audit place" AS place, {values}
                     FROM {images} u ("audit image", "audit place"), {record} WHERE ({predicate}) AND {bounds} OFFSET 0) b
               JOIN (SELECT {key} AS key, {values} FROM {table} r WHERE ({predicate}) AND {bounds}) a ON {conflict}"#,
            values = self.values,
            images = numbered_elements(taking.len()),
            record = target.record(r#"u."audit image""#, "k", &columns),
            predicate = self.predicate,
            bounds = self.partition_bounds,
            key = target.image(&target.key, ImageColumn::logged),
            table = target.name,
            conflict = self.conflict,
        );
        let rows = taking
            .iter()
            .map(|(_, write)| target.encode(&write.live.with(&write.wanted), &columns));

        let mut found = Vec::new();
        let find = || {
            let query = Repeated::new(&sql, taking.len());
            query::for_each(query, &[rows.collect::<Vec<_>>().into()], |row| {
                let holder = row.text(2).as_deref().and_then(PackedRow::parse);
                if !holder.as_ref().is_some_and(|key| freed.contains(key)) {
                    let (index, _) = taking[row.value::<i64>(1) as usize - 1];
                    found.push((index, holder.unwrap_or_default()));
                }
            })
        };
        // If an index's expression fails for a logged value, leave that error to the real write.
        let _ = attempt_unless_locked(|| in_entry_format(target.table.owner, find));
        found
    }

    /// Adds an edge from each write that frees a unique value, such as an email address, to the
    /// write that gives this value to another row.
    pub fn order(&self, target: &UndoTarget, writes: &[UndoWrite], edges: &mut Vec<Edge>) {
        let all_but = |operation| {
            let is_concerned = |write: &UndoWrite| {
                let is_cascade = write.operation == Operation::Update && write.written().is_empty();
                write.table == self.table
                    && write.operation != operation
                    && write.changes(&self.columns)
                    && !is_cascade
            };
            (0..writes.len())
                .filter(|position| is_concerned(&writes[*position]))
                .collect::<Vec<_>>()
        };
        let freeing = all_but(Operation::Insert);
        let taking = all_but(Operation::Delete);
        if freeing.is_empty() || taking.is_empty() || self.columns.is_empty() {
            return;
        }

        let before = freeing
            .iter()
            .map(|position| target.encode(&writes[*position].live, &self.columns));
        let after = taking.iter().map(|position| {
            let pair = |name: &String| Some((name.clone(), writes[*position].after(name)?));
            target.encode(
                &PackedRow::from_iter(self.columns.iter().filter_map(pair)),
                &self.columns,
            )
        });

        let [a, b] = [1, 2].map(|number| {
            format!(
                r#"(SELECT u."audit place" AS place, {} FROM unnest(${number}) WITH ORDINALITY u ("audit image", "audit place"), {}
                    WHERE {})"#,
                self.values,
                target.record(r#"u."audit image""#, "k", &self.columns),
                self.predicate
            )
        });
        let sql = format!(
            "WITH a AS MATERIALIZED {a}, b AS MATERIALIZED {b} SELECT a.place, b.place FROM a JOIN b ON {}",
            self.conflict
        );

        let kind = if self.is_deferrable {
            EdgeKind::AfterStatement
        } else {
            EdgeKind::Unique
        };
        let arguments = [
            before.collect::<Vec<_>>().into(),
            after.collect::<Vec<_>>().into(),
        ];
        in_entry_format(target.table.owner, || {
            query::for_each(&sql, &arguments, |row| {
                let [first, then] = [(&freeing, 1), (&taking, 2)]
                    .map(|(all, column)| all[row.value::<i64>(column) as usize - 1]);
                if first != then {
                    edges.push(Edge { first, then, kind });
                }
            })
        });
    }
}

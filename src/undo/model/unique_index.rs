//! Describes a unique index, and predicts which writes of an undo it will reject.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row.

use super::packed_row::PackedRow;
use super::target::{UndoTarget, numbered_elements};
use super::write::UndoWrite;
use crate::engines::audit::images::ImageColumn;
use crate::engines::audit::in_entry_format;
use crate::pg::catalog;
use crate::pg::limited::in_scratch_memory;
use crate::pg::query::{self, Repeated};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use std::collections::{BTreeSet, HashSet};

/// A unique index or an exclusion constraint, as SQL fragments that test whether two rows collide.
#[derive(Clone)]
pub struct UniqueIndex {
    /// The index of its table in `UndoPlan::targets`.
    pub table: usize,
    /// The columns that the index uses, including those in its expressions and its WHERE clause.
    pub columns: Vec<String>,
    /// A select list of the index's keys, such as `lower(email) AS v1, site_id AS v2`.
    pub values: String,
    /// The WHERE condition of a partial index, or `true`.
    pub predicate: String,
    /// SQL that is true if the index forbids rows `a` and `b` together, like `a.v1 = b.v1`.
    pub conflict: String,
    pub is_deferrable: bool,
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

pub fn all(target: &UndoTarget) -> Vec<UniqueIndex> {
    query::rows(UNIQUE_INDEXES, &[target.relatives.clone().into()], |row| {
        let numbers = row.required::<Vec<i16>>(1);
        UniqueIndex {
            table: 0,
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
        let _ = attempt_unless_locked(|| {
            in_entry_format(target.table.owner, || in_scratch_memory(find))
        });
        found
    }
}

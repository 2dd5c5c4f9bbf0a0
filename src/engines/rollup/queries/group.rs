//! The SQL that recounts rollups with the same parent, key and timing. Its search path begins with `pg_catalog`,
//! so only names of other schemas are qualified.
//!
//! Aliases: `p` is a parent, `t` a child, `w` a parent's stored figures (`s0`, …) beside its actual ones (`a0`, …). The
//! columns of a key are `k0`, …, those of an identity `i0`, …. An argument `parents` is a `FROM` and `WHERE` of `p`.

use super::rollup_sql::{Method, RollupSql};
use crate::engines::rollup::write::extreme::Extreme;
use crate::pg::catalog::constraints;
use crate::pg::catalog::trigger_path;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{Column, quote_literal};
use crate::pg::query::{Connection, Query, Statement};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys;
use std::cell::OnceCell;
use std::ffi::CStr;

/// Figures are compared as texts, which must have all digits.
pub const ALL_DIGITS: (&CStr, &str) = (c"extra_float_digits", "1");

/// A column of the parent and the column of the child that refers to it, as SQL.
pub struct KeyColumns {
    pub parent: String,
    pub child: String,
    /// The operators that compare a parent with a child, two parents and two children.
    pub equals: String,
    pub parents_equal: String,
    pub children_equal: String,
    /// A type in which equal keys of parent and child have the same hash.
    pub hash: Option<pg_sys::Oid>,
    pub parent_column: Column,
    pub child_column: Column,
}

/// A column that tells the parent's rows apart, as SQL.
pub struct ParentIdentityColumn {
    pub column: String,
    pub equals: String,
    pub not_null: bool,
}

pub struct Group {
    pub parent_oid: pg_sys::Oid,
    pub child_oid: pg_sys::Oid,
    pub parent: String,
    pub child: String,
    pub at_commit: bool,
    /// A child can come before its parent.
    pub allows_orphans: bool,
    /// Reading the children of one parent after another costs no more than reading them all at once.
    pub is_indexed: bool,
    /// Computes `key_index` when it is first needed. A write that only adds never needs it.
    pub find_key_index: Box<dyn Fn() -> bool>,
    /// Each figure has an index that begins with the whole key.
    pub key_index: OnceCell<bool>,
    /// Parents are locked in the order of these columns.
    pub identity: Vec<ParentIdentityColumn>,
    pub keys: Vec<KeyColumns>,
    pub rollups: Vec<RollupSql>,
    pub extremes: Vec<Extreme>,
    /// The columns of the child that the group reads.
    pub reads: Vec<String>,
    /// The columns of the parent that the group updates.
    pub writes: Vec<String>,
}

/// Joins `one` of each item and its position.
pub fn each<T>(items: &[T], separator: &str, one: impl Fn(usize, &T) -> String) -> String {
    let all = items.iter().enumerate().map(|(i, item)| one(i, item));
    all.collect::<Vec<_>>().join(separator)
}

impl Group {
    pub fn has(&self, is_it: impl Fn(&Method) -> bool) -> bool {
        self.rollups.iter().any(|rollup| is_it(&rollup.method))
    }

    pub fn only_adds(&self) -> bool {
        !self.has(|method| !matches!(method, Method::Add { .. }))
    }

    pub fn reads_children(&self) -> bool {
        self.has(|method| matches!(method, Method::Reread | Method::Distinct(_)))
    }

    fn has_key_index(&self) -> bool {
        *self.key_index.get_or_init(&self.find_key_index)
    }

    /// Returns the settings for planning a statement that reads the children of the parents of one write.
    ///
    /// With few parents, the planner expects each to have a large share of the children. It would scan them all for a
    /// small or new parent.
    pub fn planner_settings(&self) -> Vec<(&'static CStr, &'static str)> {
        let mut settings = Vec::new();
        if self.has_key_index() {
            settings.push((c"enable_seqscan", "off"));
        }
        // An incremental sort would let an index on the key alone serve the order of a range.
        if self.rollups.iter().any(|rollup| rollup.children.has_range) {
            settings.push((c"enable_incremental_sort", "off"));
        }
        settings
    }

    /// Prepares a statement that reads the children of the parents of one write.
    pub fn statement(&self, sql: String, parameters: &[pg_sys::Oid]) -> Statement {
        Statement::new(sql, parameters)
            .unpinned()
            .planned_under(self.planner_settings())
    }

    /// Runs an UPDATE of the parents, under the search path that their triggers need.
    pub fn update_parents(
        &self,
        connection: &Connection,
        update: impl Query,
        arguments: &[DatumWithOid],
    ) -> usize {
        let execute = || connection.execute(update, arguments);
        trigger_path::writing(self.parent_oid, TableWrite::Update(&self.writes), execute)
    }

    pub fn keys(&self, one: impl Fn(usize, &KeyColumns) -> String) -> String {
        each(&self.keys, ", ", one)
    }

    pub fn identity(&self) -> String {
        each(&self.identity, ", ", |i, own| {
            format!("p.{} AS i{i}", own.column)
        })
    }

    /// Orders `p`, so that all sessions lock parents in the same order.
    pub fn in_order(&self) -> String {
        each(&self.identity, ", ", |_, own| format!("p.{}", own.column))
    }

    pub fn rollups(&self, one: impl Fn(usize, &RollupSql) -> String) -> String {
        each(&self.rollups, ", ", one)
    }

    /// Compares the key of `p` with a child's, whose columns `child` gives.
    pub fn refers(&self, child: impl Fn(usize, &KeyColumns) -> String) -> String {
        each(&self.keys, " AND ", |i, key| {
            format!("p.{} {} {}", key.parent, key.equals, child(i, key))
        })
    }

    pub fn all_parents(&self) -> String {
        format!("FROM {} AS p", self.parent)
    }

    pub fn parents_where(&self, condition: &str) -> String {
        format!("{} WHERE {condition}", self.all_parents())
    }

    pub fn can_lack_key(&self) -> bool {
        !self
            .keys
            .iter()
            .all(|key| constraints::has_no_nulls(self.parent_oid, &key.parent_column))
    }

    /// Checks whether no child can refer to `p`. For a composite value, IS NULL would ask about its fields.
    pub fn lacks_key(&self) -> String {
        let is_null = each(&self.keys, " OR ", |_, key| {
            format!("p.{} IS NOT DISTINCT FROM NULL", key.parent)
        });
        format!("({is_null})")
    }

    /// Returns the stored and the actual figures of some parents, as `w`. It reads the children once for all aggregates,
    /// and once for each figure that is the value of one child.
    fn compared(&self, parents: &str) -> String {
        let keys = self.keys(|i, key| format!("p.{} AS k{i}", key.parent));
        let stored = self.rollups(|i, rollup| format!("{} AS s{i}", rollup.stored()));
        let grouping = self.keys(|_, key| format!("t.{}", key.child));
        let child_keys = self.keys(|i, key| format!("t.{} AS k{i}", key.child));
        let refers = |child: &dyn Fn(usize, &KeyColumns) -> String| {
            each(&self.keys, " AND ", |i, key| {
                format!("p.k{i} {} {}", key.equals, child(i, key))
            })
        };
        let children = format!(
            "FROM {} AS t WHERE EXISTS (SELECT FROM p WHERE {})",
            self.child,
            refers(&|_, key| format!("t.{}", key.child))
        );
        let join = |alias: &str, query: String| {
            let on = refers(&|i, _| format!("{alias}.k{i}"));
            format!(" LEFT JOIN ({query}) AS {alias} ON {on}")
        };
        let mut joins = String::new();
        let mut aggregates = String::new();
        let mut actual = String::new();
        for (i, rollup) in self.rollups.iter().enumerate() {
            let mut alias = "a".to_owned();
            if rollup.kind.selects_one_row() {
                let value = &rollup.value;
                let condition = rollup.and_condition();
                let order = &rollup.order;
                alias = format!("a{i}");
                joins += &join(
                    &alias,
                    format!(
                        "SELECT DISTINCT ON ({grouping}) {child_keys}, {value} AS v{i} {children}{condition} \
                     ORDER BY {grouping}, {order}"
                    ),
                );
            } else {
                aggregates += &format!(", {} AS v{i}", rollup.aggregate());
            }
            let is_found = format!("{alias}.k0 IS DISTINCT FROM NULL");
            actual += &format!(
                ", {} AS a{i}",
                rollup.or_empty_value(&format!("{alias}.v{i}"), &is_found)
            );
        }
        if !aggregates.is_empty() {
            // The filters let the planner use a partial index, or one that begins with a column of theirs.
            let aggregated = self
                .rollups
                .iter()
                .filter(|one| !one.kind.selects_one_row());
            let filters = aggregated.map(|one| one.condition.as_deref().unwrap_or("true"));
            let filters = Vec::from_iter(filters).join(") OR (");
            joins += &join(
                "a",
                format!(
                    "SELECT {child_keys}{aggregates} {children} AND (({filters})) GROUP BY {grouping}"
                ),
            );
        }
        format!(
            "(WITH p AS MATERIALIZED (SELECT {}, {keys}, {stored} {parents}) SELECT p.*{actual} FROM p{joins}) AS w",
            self.identity()
        )
    }

    /// As [`Group::compared`], for the parents of one write. It asks the index for each parent, because the planner can
    /// answer a join by reading all children.
    fn compared_each(&self, parents: &str) -> String {
        if !self.has_key_index() {
            return self.compared(parents);
        }
        let rollups =
            self.rollups(|i, one| format!("{} AS s{i}, {} AS a{i}", one.stored(), one.reread()));
        format!(
            "(SELECT {}, {rollups} {parents} OFFSET 0) AS w",
            self.identity()
        )
    }

    /// Compares `p` with a row that has the identity of a parent.
    pub fn is_same(&self, other: &str) -> String {
        each(&self.identity, " AND ", |i, own| {
            let column = &own.column;
            let equals = &own.equals;
            let is_equal = format!("p.{column} {equals} {other}.i{i}");
            if own.not_null {
                return is_equal;
            }
            format!("({is_equal} OR p.{column} IS NULL AND {other}.i{i} IS NULL)")
        })
    }

    fn differs(&self, i: usize) -> String {
        self.rollups[i].differs(&format!("w.s{i}"), &format!("w.a{i}"))
    }

    /// Checks whether one of the figures in `w` is wrong.
    pub fn is_wrong(&self) -> String {
        format!("({})", each(&self.rollups, " OR ", |i, _| self.differs(i)))
    }

    /// Returns a row for each wrong one of some parents.
    pub fn wrong(&self, parents: &str) -> String {
        format!(
            "SELECT 1 FROM {} WHERE {}",
            self.compared(parents),
            self.is_wrong()
        )
    }

    /// As [`Group::wrong`], for the parents of one write.
    pub fn wrong_each(&self, parents: &str) -> String {
        format!(
            "SELECT 1 FROM {} WHERE {}",
            self.compared_each(parents),
            self.is_wrong()
        )
    }

    /// Stores the actual figures of `w` where they differ. The parents are locked.
    pub fn store(&self, compared: &str) -> String {
        let set = self.rollups(|i, rollup| format!("{} = w.a{i}", rollup.column));
        let is_it = self.is_same("w");
        let is_wrong = self.is_wrong();
        format!(
            "UPDATE {} AS p SET {set} FROM {compared} WHERE {is_it} AND {is_wrong}",
            self.parent
        )
    }

    /// Sets the figures right of the parents of one write. They are locked.
    pub fn correct(&self, parents: &str) -> String {
        self.store(&self.compared_each(parents))
    }

    /// As [`Group::correct`], by one join with the children.
    pub fn correct_many(&self, parents: &str) -> String {
        self.store(&format!(
            "(SELECT * FROM {} WHERE {} OFFSET 0) AS w",
            self.compared(parents),
            self.is_wrong()
        ))
    }

    /// Sets the figures right of the parents that meet the condition and lie at the places `$1`. The planner expects far too
    /// many rows from `w`. It would read the whole table unless both sides of the join have the condition.
    pub fn correct_at(&self, condition: &str) -> String {
        let condition = format!("{condition} AND p.ctid = ANY ($1::tid[])");
        let correct = self.store(&self.compared(&self.parents_where(&condition)));
        format!("{correct} AND {condition}")
    }

    /// Locks at most `$1` wrong parents that meet the condition. Returns the places of their rows, which stay the same until
    /// the transaction ends.
    pub fn lock_wrong(&self, condition: &str) -> String {
        let all = self.all_parents();
        let compared = self.compared(&self.parents_where(condition));
        let is_it = self.is_same("w");
        let is_wrong = self.is_wrong();
        let order = self.in_order();
        format!(
            "SELECT array_agg(p.ctid::text) FROM (SELECT p.ctid {all}, {compared} WHERE {condition} AND {is_it} AND {is_wrong} \
             ORDER BY {order} LIMIT $1 FOR NO KEY UPDATE OF p) AS p"
        )
    }

    /// Returns the key and the name of each difference, then the stored and the actual figure as numbers and as texts.
    pub fn differences(&self, parents: &str) -> String {
        let keys = self.keys(|i, _| format!("w.k{i}"));
        let key = match self.keys.len() {
            1 => keys.clone(),
            _ => format!("ROW({keys})"),
        };
        let rollups = self.rollups(|i, rollup| {
            let numbers = if rollup.is_number {
                format!("w.s{i}::numeric, w.a{i}::numeric")
            } else {
                "NULL::numeric, NULL::numeric".to_owned()
            };
            let name = quote_literal(&rollup.name);
            format!(
                "({}, {name}, {numbers}, w.s{i}::text, w.a{i}::text)",
                self.differs(i)
            )
        });
        format!(
            "SELECT {key}::text, v.name, v.s, v.a, v.stored, v.actual \
             FROM {} CROSS JOIN LATERAL (VALUES {rollups}) AS v(differs, name, s, a, stored, actual) \
             WHERE {} AND v.differs ORDER BY {keys}, v.name",
            self.compared(parents),
            self.is_wrong()
        )
    }

    /// Counts some parents, and those that are wrong in each figure.
    pub fn drift(&self, parents: &str) -> String {
        let wrong = self.rollups(|i, _| format!("count(*) FILTER (WHERE {})", self.differs(i)));
        format!("SELECT count(*), {wrong} FROM {}", self.compared(parents))
    }
}

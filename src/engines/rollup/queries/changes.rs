//! Generates the SQL that applies any number of changed child rows, such as `likes`, to their
//! parent rows, such as `posts`. The old and new rows are read like transition tables. A [`Group`]
//! is the rollups that one UPDATE maintains.
//!
//! In the SQL, `p` is a parent row and `t` a child row. The subquery `d` has one row for each
//! affected parent key (`k0`, …), with the net change for each rollup (`d0_0`, …): three new likes
//! and one deleted like of post 7 give `(7, 2)`. The subquery `w` has a parent's stored values
//! (`s0`, …) beside the correct ones (`a0`, …).

use super::group::{Group, each};
use super::rollup_sql::{Method, RollupSql};
use crate::pg::catalog::type_name;
use pgrx::pg_sys::Oid;

/// Returns the relation names under which SQL reads a child table's changed rows: `old_<oid>` and
/// `new_<oid>`.
pub fn row_names(child: Oid) -> [String; 2] {
    ["old", "new"].map(|side| format!("{side}_{}", child.to_u32()))
}

/// Returns the name under which SQL reads the parents that are new or have a new key.
pub fn new_parents_name(child: Oid, parent: Oid) -> String {
    format!("parents_{}_{}", child.to_u32(), parent.to_u32())
}

/// Which sets of changed rows the SQL can read. An INSERT has new rows, a DELETE has old rows, and
/// an UPDATE has both. At least one of the two must exist.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct PresentSets {
    pub has_old: bool,
    pub has_new: bool,
    /// True if inserted parent rows, or those with a changed key, are about to be recounted. `d`
    /// excludes their child rows, which the recount covers, unless the group is a copy.
    pub has_new_parents: bool,
}

/// Generates the statements for one group and one kind of change, such as an INSERT, which has only
/// new rows.
#[derive(Clone, Copy)]
pub struct Delta<'a>(pub &'a Group, pub PresentSets);

impl Delta<'_> {
    /// Returns the relation name and sign of each existing set of rows: no sign for new rows, and
    /// `-` for old rows.
    fn sides(self) -> Vec<(String, &'static str)> {
        let [old, new] = row_names(self.0.child_oid);
        let mut sides = Vec::new();
        if self.1.has_new {
            sides.push((new, ""));
        }
        if self.1.has_old {
            sides.push((old, "-"));
        }
        sides
    }

    fn has_both_sides(self) -> bool {
        self.1.has_old && self.1.has_new
    }

    fn amounts(self, i: usize) -> Vec<(String, String)> {
        let amounts = self.0.rollups[i].amounts(self.has_both_sides()).into_iter();
        amounts
            .enumerate()
            .map(|(j, amount)| (format!("d{i}_{j}"), amount))
            .collect()
    }

    fn refers_to_child(self) -> String {
        self.0.refers(|_, key| format!("t.{}", key.child))
    }

    fn refers_to(self, alias: &str) -> String {
        self.0.refers(|i, _| format!("{alias}.k{i}"))
    }

    /// Returns FROM and WHERE clauses for the old or new `rows`. They exclude rows with a NULL key,
    /// and the children of new parent rows that are about to be recounted.
    fn written(self, rows: &str) -> String {
        let group = self.0;
        let mut counts = each(&group.keys, " AND ", |_, key| {
            format!("t.{} IS DISTINCT FROM NULL", key.child)
        });
        // The recount of a new link does not cover the other links that copy from its thread.
        if self.1.has_new_parents && !group.is_copy {
            let parents = new_parents_name(group.child_oid, group.parent_oid);
            counts += &format!(
                " AND NOT EXISTS (SELECT FROM {parents} AS p WHERE {})",
                self.refers_to_child()
            );
        }
        format!("FROM {rows} AS t WHERE {counts}")
    }

    /// Returns the subquery `d`. It excludes keys whose changes cancel out, unless the group has
    /// [`Group::reads_intermediate_values`].
    fn changes(self) -> String {
        let group = self.0;
        let amounts: Vec<_> = (0..group.rollups.len())
            .flat_map(|i| self.amounts(i))
            .collect();

        let children = group.keys(|_, key| format!("t.{}", key.child));
        let parts = each(&self.sides(), " UNION ALL ", |_, (rows, sign)| {
            let keys = group.keys(|i, key| format!("t.{} AS k{i}", key.child));
            let amounts = each(&amounts, ", ", |_, (name, amount)| {
                format!("{sign}{amount} AS {name}")
            });
            format!(
                "SELECT {keys}, {amounts} {} GROUP BY {children}",
                self.written(rows)
            )
        });

        let keys = group.keys(|i, _| format!("t.k{i}"));
        let (sum, grouped) = if self.has_both_sides() {
            ("sum", format!("GROUP BY {keys} HAVING"))
        } else {
            ("", "WHERE".to_owned())
        };
        let sums = each(&amounts, ", ", |_, (name, _)| {
            format!("COALESCE({sum}(t.{name}), 0) AS {name}")
        });
        let any = if group.reads_intermediate_values {
            "true".to_owned()
        } else {
            each(&amounts, " OR ", |_, (name, _)| {
                format!("{sum}(t.{name}) <> 0")
            })
        };

        format!("(SELECT {keys}, {sums} FROM ({parts}) AS t {grouped} {any}) AS d")
    }

    /// Returns FROM and WHERE clauses that select the affected parents `p`, joined to `d`.
    pub fn parents(self) -> String {
        format!(
            "{}, {} WHERE {}",
            self.0.all_parents(),
            self.changes(),
            self.refers_to("d")
        )
    }

    /// Returns a query that has a row if NaN or an infinity enters or leaves a sum. The UPDATE then
    /// recomputes the sum from the child rows, so under REPEATABLE READ the caller must check for
    /// child rows that its snapshot misses. Returns `None` if no `numeric` sum is updated
    /// incrementally.
    pub fn any_not_finite(self) -> Option<String> {
        let rollups = self.0.rollups.iter().enumerate();
        let sums = rollups.filter(|(_, rollup)| rollup.method == Method::Add { is_numeric: true });
        let any = sums.map(|(i, _)| format!("d.d{i}_0 - d.d{i}_0 <> 0"));
        let any = any.reduce(|all, one| format!("{all} OR {one}"))?;
        Some(format!(
            "SELECT 1 FROM {} WHERE {any} LIMIT 1",
            self.changes()
        ))
    }

    /// Returns a query for the hash of each key in `d`.
    pub fn hashes(self) -> String {
        let hash = hash(self.0, |i| format!("d.k{i}"));
        format!("SELECT {hash} FROM {}", self.changes())
    }

    /// Returns a query for the hash of each key in `d` that has no parent row.
    pub fn orphans(self) -> String {
        let hashes = self.hashes();
        let all = self.0.all_parents();
        let refers = self.refers_to("d");
        format!("{hashes} WHERE NOT EXISTS (SELECT {all} WHERE {refers})")
    }

    /// Returns a query for the keys in `d` that have two parent rows in the snapshot. Returns
    /// `None` if two rows do no harm: a plain addition fails when it updates the deleted row, and
    /// [`Delta::wrong`] finds a wrong `max` or copy, unless the table is its own parent.
    pub fn duplicates(self) -> Option<String> {
        let group = self.0;
        let is_checked =
            group.parent_oid != group.child_oid && !group.has(|method| *method != Method::Reread);
        if group.is_copy || group.only_adds() || is_checked {
            return None;
        }
        Some(group.duplicates(&self.changes(), &self.refers_to("d")))
    }

    /// Returns the UPDATE that applies the changes. The parent rows must already be locked.
    pub fn apply(self) -> String {
        let group = self.0;
        if group.only_adds() {
            let set = group.rollups(|i, rollup| format!("{} = {}", rollup.column, self.next(i)));
            let changes = self.changes();
            let refers = self.refers_to("d");
            return format!(
                "UPDATE {} AS p SET {set} FROM {changes} WHERE {refers}",
                group.parent
            );
        }

        let distinct = each(&group.rollups, "", |i, rollup| match &rollup.method {
            Method::Distinct(has_value) => {
                let refers = self.refers_to(&format!("e{i}"));
                format!(
                    " LEFT JOIN ({}) AS e{i} ON {refers}",
                    self.distinct(rollup, has_value)
                )
            }
            _ => String::new(),
        });
        group.store(&self.compared(&distinct, |i| self.next(i)))
    }

    /// Returns a query with a row for each affected parent whose stored value differs from a
    /// recount. It checks only the rollups whose update always reads child rows, such as `max`, and
    /// not incrementally updated counts and sums.
    pub fn wrong(self) -> String {
        let again = |i: usize| match self.0.rollups[i].method {
            Method::Reread | Method::Distinct(_) => self.reread(i),
            _ => self.0.rollups[i].stored(),
        };
        format!(
            "SELECT 1 FROM {} WHERE {}",
            self.compared("", again),
            self.0.is_wrong()
        )
    }

    /// Returns the subquery `w` for the affected parents. `actual` supplies the SQL for each
    /// rollup's correct value.
    fn compared(self, joins: &str, actual: impl Fn(usize) -> String) -> String {
        let group = self.0;
        let rollups = group.rollups(|i, rollup| {
            format!(
                "{} AS s{i}, {} AS a{i}",
                rollup.stored(),
                rollup.cast(&actual(i))
            )
        });
        let identity = group.identity();
        let all = group.all_parents();
        let changes = self.changes();
        let refers = self.refers_to("d");
        format!(
            "(SELECT {identity}, {rollups} {all} JOIN {changes} ON {refers}{joins} OFFSET 0) AS w"
        )
    }

    /// Returns SQL for the value of rollup `i` after the changes.
    fn next(self, i: usize) -> String {
        let rollup = &self.0.rollups[i];
        let added = |i: usize| self.0.rollups[i].plus(&format!("d.d{i}_0"));
        match rollup.method {
            Method::Add { is_numeric: false } => added(i),
            Method::Add { is_numeric: true } => {
                // `x - x = 0` is false for NaN and infinity, and the sum is then recomputed.
                let sum = added(i);
                let look = rollup.reread();
                format!("CASE WHEN {sum} - ({sum}) = 0 THEN {sum} ELSE {look} END")
            }
            Method::Divide { sum, count } => {
                let sum = format!("({})::numeric", added(sum));
                let count = format!("({})::bigint", added(count));
                // A stored sum can have many trailing zeros, for example from a deleted value. If
                // they could give the quotient more digits than avg() returns, reread the child
                // rows instead of dividing.
                format!(
                    "CASE WHEN {count} = 0 THEN {} WHEN scale({sum}) <= scale(trim_scale({sum}) / {count}) THEN {} ELSE {} END",
                    rollup.empty_value(),
                    rollup.cast(&format!("{sum} / {count}")),
                    rollup.reread()
                )
            }
            Method::Distinct(_) => rollup.plus(&format!("COALESCE(e{i}.n, 0)")),
            Method::Reread => self.reread(i),
        }
    }

    /// Returns SQL that recomputes rollup `i` from the child rows of `p` if `d` shows a change for
    /// it, and otherwise yields the stored value.
    fn reread(self, i: usize) -> String {
        let rollup = &self.0.rollups[i];
        let is_changed = each(&self.amounts(i), " OR ", |_, (name, _)| {
            format!("d.{name} <> 0")
        });
        let look = rollup.reread();
        format!(
            "CASE WHEN {is_changed} THEN {look} ELSE {} END",
            rollup.stored()
        )
    }

    /// Returns a query for the change `n` in `count(DISTINCT …)` for each key. A value adds 1 if
    /// only the added child rows have it, and subtracts 1 if no child row has it any more.
    fn distinct(self, rollup: &RollupSql, has_value: &str) -> String {
        let group = self.0;
        let value = &rollup.value;
        let condition = rollup.and_condition();
        let own_keys = group.keys(|i, key| format!("t.{} AS k{i}", key.child));
        let parts = each(&self.sides(), " UNION ALL ", |_, (rows, sign)| {
            format!(
                "SELECT {own_keys}, {value} AS v, {sign}1 AS n {}{condition}",
                self.written(rows)
            )
        });

        let keys = group.keys(|i, _| format!("x.k{i}"));
        let is_sibling = each(&group.keys, " AND ", |i, key| {
            format!("t.{} {} x.k{i}", key.child, key.children_equal)
        });

        format!(
            "SELECT {keys}, sum(CASE WHEN greatest(x.n, 0) = (SELECT count(*) FROM (SELECT FROM {} AS t \
                 WHERE {is_sibling}{condition} AND {has_value} LIMIT greatest(x.n, 0) + 1) AS found) \
                 THEN sign(x.n)::int ELSE 0 END) AS n \
             FROM (SELECT {keys}, x.v, sum(x.n) AS n FROM ({parts}) AS x GROUP BY {keys}, x.v HAVING sum(x.n) <> 0) AS x \
             GROUP BY {keys}",
            group.child
        )
    }
}

/// Returns SQL that hashes a key, whose columns `column` supplies. Equal keys of a parent and a
/// child get the same hash, even if one is `integer` and the other `bigint`.
pub fn hash(group: &Group, column: impl Fn(usize) -> String) -> String {
    let columns = group.keys(|i, key| match key.hash {
        Some(common) => format!("{}::{}", column(i), type_name(common, -1)),
        None => "0".to_owned(),
    });
    // If `taggings` copies from both `threads` and `tags`, thread 7 and tag 7 need separate locks.
    let seed = if group.is_copy {
        group.child_oid.to_u32()
    } else {
        0
    };
    format!("hash_record_extended(ROW({columns}), {seed})")
}

/// Returns a query that locks the affected rows of one parent table in key order. It yields the
/// number of rows locked, and the number that its snapshot shows. The first is smaller if another
/// session has meanwhile deleted a parent or changed its key.
pub fn lock(deltas: &[Delta]) -> String {
    let first = deltas[0].0;
    let (changed, is_it) = match deltas {
        [only] => (
            format!("SELECT * FROM {}", only.changes()),
            only.refers_to("d"),
        ),
        _ => {
            let changed = each(deltas, " UNION ", |_, delta| {
                format!("SELECT {} {}", first.identity(), delta.parents())
            });
            (changed, first.is_same("d"))
        }
    };

    let parents = format!("{}, d WHERE {is_it}", first.all_parents());
    let order = first.in_order();
    format!(
        "SELECT * FROM (WITH d AS MATERIALIZED ({changed}) \
         SELECT count(*), CASE WHEN count(*) = (SELECT count(*) FROM d) THEN count(*) ELSE (SELECT count(*) {parents}) END \
         FROM (SELECT 1 {parents} ORDER BY {order} FOR NO KEY UPDATE OF p) AS p) AS counts"
    )
}

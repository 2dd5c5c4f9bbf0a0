//! The SQL of counters that find their parents by the same key. It runs with `search_path = pg_catalog, pg_temp`, so
//! only names of other schemas are qualified.
//!
//! Aliases: `p` is a parent, `t` a child, `d` what a statement changes for a parent, `w` a parent's stored figures
//! (`s0`, …) beside its actual ones (`a0`, …). The columns of a key are `k0`, …, those of an identity `i0`, ….

use crate::pg::catalog::{Column, quote_literal};
use pgrx::pg_sys;

/// A column of the parent and the column of the child that refers to it, as SQL.
pub struct Key {
    pub parent: String,
    pub child: String,
    pub equals: String,
    pub parent_column: Column,
    pub child_column: Column,
}

/// A column that tells the parent's rows apart, as SQL.
pub struct Identity {
    pub column: String,
    pub equals: String,
    pub not_null: bool,
}

/// A column of the parent that counts, sums or averages.
pub struct Figure {
    pub name: String,
    pub column: String,
    pub type_name: String,
    /// The aggregate over children `t` that gives the figure.
    pub aggregate: String,
    /// The figure of a parent without children.
    pub start: String,
    /// Aggregates over the rows that a statement writes. An exact figure has one, whose result is added to it. Any
    /// other figure is counted again if one of them is not 0.
    pub changes: Vec<String>,
    pub is_exact: bool,
    /// Sums of numeric values can reach infinity and NaN, from which nothing can be subtracted.
    pub is_numeric_sum: bool,
}

pub struct Group {
    pub parent_oid: pg_sys::Oid,
    pub child_oid: pg_sys::Oid,
    pub parent: String,
    pub child: String,
    /// Parents are locked in the order of these columns.
    pub identity: Vec<Identity>,
    pub keys: Vec<Key>,
    pub figures: Vec<Figure>,
}

/// Checks whether an expression, such as `'0'::numeric`, is the constant 0.
pub fn is_zero(expression: &str) -> bool {
    let number = expression.split("::").next().unwrap_or_default();
    let number = number.trim_matches(|c| "('\")".contains(c));
    number.parse::<f64>().is_ok_and(|value| value == 0.0)
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Event {
    Insert,
    Update,
    Delete,
    Truncate,
}

impl Event {
    /// The transition tables, each with the sign of its rows.
    fn rows(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Event::Insert => &[("new_rows", "")],
            Event::Update => &[("new_rows", ""), ("old_rows", "-")],
            Event::Delete => &[("old_rows", "-")],
            Event::Truncate => &[],
        }
    }
}

/// `one` of each item and its position.
fn each<T>(items: &[T], separator: &str, one: impl Fn(usize, &T) -> String) -> String {
    let all = items.iter().enumerate().map(|(i, item)| one(i, item));
    all.collect::<Vec<_>>().join(separator)
}

impl Figure {
    /// The stored figure of `p` plus an amount.
    fn plus(&self, amount: &str) -> String {
        format!("COALESCE(p.{}, 0) + {amount}", self.column)
    }

    /// Checks whether a column's default is the figure of a parent without children.
    pub fn starts_at(&self, default: &str) -> bool {
        default == self.start || is_zero(default) && is_zero(&self.start)
    }
}

impl Group {
    pub fn is_exact(&self) -> bool {
        self.figures.iter().all(|figure| figure.is_exact)
    }

    fn keys(&self, one: impl Fn(usize, &Key) -> String) -> String {
        each(&self.keys, ", ", one)
    }

    fn identity(&self, one: impl Fn(usize, &Identity) -> String) -> String {
        each(&self.identity, ", ", one)
    }

    /// Orders `p`, so that all sessions lock parents in the same order.
    fn in_order(&self) -> String {
        self.identity(|_, own| format!("p.{}", own.column))
    }

    fn figures(&self, one: impl Fn(usize, &Figure) -> String) -> String {
        each(&self.figures, ", ", one)
    }

    /// Compares the key of `p` with a child's, whose columns `child` gives.
    fn refers(&self, child: impl Fn(usize, &Key) -> String) -> String {
        each(&self.keys, " AND ", |i, key| {
            format!("p.{} {} {}", key.parent, key.equals, child(i, key))
        })
    }

    fn refers_to_child(&self) -> String {
        self.refers(|_, key| format!("t.{}", key.child))
    }

    fn refers_to_change(&self) -> String {
        self.refers(|i, _| format!("d.k{i}"))
    }

    /// Builds the changes of a statement, as `d`: keys and amounts `d0`, …. Parents whose figures do not change are left
    /// out.
    fn changes(&self, event: Event) -> String {
        let amounts = self.figures.iter().flat_map(|figure| &figure.changes);
        let amounts: Vec<_> = amounts.collect();
        let children = self.keys(|_, key| format!("t.{}", key.child));
        let known = each(&self.keys, " AND ", |_, key| {
            format!("t.{} IS NOT NULL", key.child)
        });
        let parts = each(event.rows(), " UNION ALL ", |_, (rows, sign)| {
            let keys = self.keys(|i, key| format!("t.{} AS k{i}", key.child));
            let amounts = each(&amounts, ", ", |i, amount| {
                format!("{sign}{amount} AS d{i}")
            });
            format!("SELECT {keys}, {amounts} FROM {rows} AS t WHERE {known} GROUP BY {children}")
        });
        let keys = self.keys(|i, _| format!("t.k{i}"));
        let (sum, grouped) = match event {
            Event::Update => ("sum", format!("GROUP BY {keys} HAVING")),
            _ => ("", "WHERE".to_owned()),
        };
        let sums = each(&amounts, ", ", |i, _| {
            format!("COALESCE({sum}(t.d{i}), 0) AS d{i}")
        });
        let any = each(&amounts, " OR ", |i, _| format!("{sum}(t.d{i}) <> 0"));
        format!("(SELECT {keys}, {sums} FROM ({parts}) AS t {grouped} {any}) AS d")
    }

    /// `FROM` and `WHERE` of all parents.
    pub fn all_parents(&self) -> String {
        format!("FROM {} AS p", self.parent)
    }

    /// `FROM` and `WHERE` of the parents that a statement changes.
    pub fn changed_parents(&self, event: Event) -> String {
        let (all, changes) = (self.all_parents(), self.changes(event));
        format!("{all}, {changes} WHERE {}", self.refers_to_change())
    }

    /// `FROM` and `WHERE` of the parent whose key is `$1`, ….
    pub fn one_parent(&self) -> String {
        let is_it = self.refers(|i, _| format!("${}", i + 1));
        format!("{} WHERE {is_it}", self.all_parents())
    }

    /// `FROM` and `WHERE` of the parents that no child can refer to.
    pub fn parents_without_key(&self) -> String {
        let is_null = each(&self.keys, " OR ", |_, key| {
            format!("p.{} IS NULL", key.parent)
        });
        format!("{} WHERE {is_null}", self.all_parents())
    }

    /// `FROM` and `WHERE` of the parents that lie at the places `$1`.
    pub fn parents_at(&self) -> String {
        format!("{} WHERE p.ctid = ANY ($1::tid[])", self.all_parents())
    }

    /// Changed keys that no parent has.
    pub fn orphans(&self, event: Event) -> String {
        let (changes, all, refers) = (
            self.changes(event),
            self.all_parents(),
            self.refers_to_change(),
        );
        format!("SELECT 1 FROM {changes} WHERE NOT EXISTS (SELECT {all} WHERE {refers})")
    }

    /// Adds what a statement changes. The parents are locked.
    pub fn add(&self, event: Event) -> String {
        let set = self.figures(|i, figure| {
            let (column, sum) = (&figure.column, figure.plus(&format!("d.d{i}")));
            if !figure.is_numeric_sum {
                return format!("{column} = {sum}");
            }
            let (aggregate, child) = (&figure.aggregate, &self.child);
            let refers = self.refers_to_child();
            let again = format!("(SELECT {aggregate} FROM {child} AS t WHERE {refers})");
            format!(
                "{column} = CASE WHEN {sum} - ({sum}) = 0 THEN {sum} ELSE COALESCE({again}, 0) END"
            )
        });
        let (changes, refers) = (self.changes(event), self.refers_to_change());
        format!(
            "UPDATE {} AS p SET {set} FROM {changes} WHERE {refers}",
            self.parent
        )
    }

    /// Adds what a statement that wrote one row changes. The parent's key is `$1`, …. The parent is not locked, so a sum
    /// that would have to be counted again is left alone.
    pub fn add_one(&self, event: Event) -> Option<String> {
        let [(rows, sign)] = event.rows() else {
            return None;
        };
        let sum = |figure: &Figure| match figure.changes[0].as_str() {
            "count(*)" => figure.plus(&format!("{sign}1")),
            amount => figure.plus(&format!(
                "COALESCE((SELECT {sign}{amount} FROM {rows} AS t), 0)"
            )),
        };
        let set = self.figures(|_, figure| format!("{} = {}", figure.column, sum(figure)));
        let mut is_it = self.refers(|i, _| format!("${}", i + 1));
        for figure in self.figures.iter().filter(|figure| figure.is_numeric_sum) {
            is_it += &format!(" AND {0} - ({0}) = 0", sum(figure));
        }
        Some(format!(
            "UPDATE {} AS p SET {set} WHERE {is_it}",
            self.parent
        ))
    }

    /// The stored and the actual figures, as `w`, of the parents that a `FROM` and `WHERE` give.
    fn compared(&self, parents: &str) -> String {
        let identity = self.identity(|i, own| format!("p.{} AS i{i}", own.column));
        let keys = self.keys(|i, key| format!("p.{} AS k{i}", key.parent));
        let stored = self.figures(|i, figure| format!("p.{} AS s{i}", figure.column));
        let actual = self.figures(|i, figure| {
            let (start, type_name) = (&figure.start, &figure.type_name);
            format!("COALESCE(a.a{i}, {start})::{type_name} AS a{i}")
        });
        let children = self.keys(|_, key| format!("t.{}", key.child));
        let child_keys = self.keys(|i, key| format!("t.{} AS k{i}", key.child));
        let aggregates = self.figures(|i, figure| format!("{} AS a{i}", figure.aggregate));
        let refers = |child: &dyn Fn(usize, &Key) -> String| {
            each(&self.keys, " AND ", |i, key| {
                format!("p.k{i} {} {}", key.equals, child(i, key))
            })
        };
        format!(
            "(WITH p AS MATERIALIZED (SELECT {identity}, {keys}, {stored} {parents}) \
             SELECT p.*, {actual} FROM p LEFT JOIN (SELECT {child_keys}, {aggregates} FROM {} AS t \
                 WHERE EXISTS (SELECT FROM p WHERE {}) GROUP BY {children}) AS a ON {}) AS w",
            self.child,
            refers(&|_, key| format!("t.{}", key.child)),
            refers(&|i, _| format!("a.k{i}"))
        )
    }

    /// Compares `p` with a row that has the identity of a parent.
    fn is_same(&self, other: &str) -> String {
        each(&self.identity, " AND ", |i, own| {
            let (column, equals) = (&own.column, &own.equals);
            let is_equal = format!("p.{column} {equals} {other}.i{i}");
            if own.not_null {
                return is_equal;
            }
            format!("({is_equal} OR p.{column} IS NULL AND {other}.i{i} IS NULL)")
        })
    }

    /// The wrong ones among the compared parents, beside `p`.
    fn is_wrong(&self) -> String {
        let is_it = self.is_same("w");
        let differs = each(&self.figures, " OR ", |i, _| {
            format!("w.s{i} IS DISTINCT FROM w.a{i}")
        });
        format!("{is_it} AND ({differs})")
    }

    /// A row for each wrong one of some parents.
    pub fn wrong(&self, parents: &str) -> String {
        let (all, compared, is_wrong) =
            (self.all_parents(), self.compared(parents), self.is_wrong());
        format!("SELECT 1 {all}, {compared} WHERE {is_wrong}")
    }

    /// Sets wrong figures right. The parents are locked.
    pub fn correct(&self, parents: &str) -> String {
        let set = self.figures(|i, figure| format!("{} = w.a{i}", figure.column));
        let (compared, is_wrong) = (self.compared(parents), self.is_wrong());
        format!(
            "UPDATE {} AS p SET {set} FROM {compared} WHERE {is_wrong}",
            self.parent
        )
    }

    /// Locks at most `$1` wrong parents and returns the places of their rows, which stay the same until the transaction
    /// ends.
    pub fn lock_wrong(&self) -> String {
        let all = self.all_parents();
        let (compared, is_wrong, order) = (self.compared(&all), self.is_wrong(), self.in_order());
        format!(
            "SELECT array_agg(p.ctid::text) FROM (SELECT p.ctid {all}, {compared} WHERE {is_wrong} \
             ORDER BY {order} LIMIT $1 FOR NO KEY UPDATE OF p) AS p"
        )
    }

    /// Key, name, stored and actual figure of each difference in some parents.
    pub fn differences(&self, parents: &str) -> String {
        let keys = self.keys(|i, _| format!("w.k{i}"));
        let key = match self.keys.len() {
            1 => keys.clone(),
            _ => format!("ROW({keys})"),
        };
        let figures = self.figures(|i, figure| {
            let name = quote_literal(&figure.name);
            format!("({name}, w.s{i}::numeric, w.a{i}::numeric)")
        });
        format!(
            "SELECT {key}::text, v.name, v.stored, v.actual \
             FROM {} CROSS JOIN LATERAL (VALUES {figures}) AS v(name, stored, actual) \
             WHERE v.stored IS DISTINCT FROM v.actual ORDER BY {keys}, v.name",
            self.compared(parents)
        )
    }

    /// Counts the parents in a sample of whole pages, and those that are wrong in each figure.
    pub fn drift(&self, percent: f64) -> String {
        let wrong =
            self.figures(|i, _| format!("count(*) FILTER (WHERE w.s{i} IS DISTINCT FROM w.a{i})"));
        let sample = format!("{} TABLESAMPLE SYSTEM ({percent})", self.all_parents());
        format!("SELECT count(*), {wrong} FROM {}", self.compared(&sample))
    }
}

/// Locks the parents that a statement changes, all of one table, in the order of their keys. Gives a row if there are any.
pub fn lock(groups: &[Group], event: Event) -> String {
    let first = &groups[0];
    let parents = if groups.len() == 1 {
        first.changed_parents(event)
    } else {
        let identity = first.identity(|i, own| format!("p.{} AS i{i}", own.column));
        let changed = each(groups, " UNION ", |_, group| {
            format!("SELECT {identity} {}", group.changed_parents(event))
        });
        let (all, is_changed) = (first.all_parents(), first.is_same("d"));
        format!("{all}, ({changed}) AS d WHERE {is_changed}")
    };
    let order = first.in_order();
    format!(
        "SELECT 1 FROM (SELECT 1 {parents} ORDER BY {order} FOR NO KEY UPDATE OF p) AS p HAVING count(*) > 0"
    )
}

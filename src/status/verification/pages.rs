//! Verifies the rollups of a parent table in slices. A slice is a range of `ctid`s, which needs
//! neither a key nor an index. In a partitioned table, it covers the same pages of each partition.
//!
//! Slices are sized by the largest table involved. If `posts` has 1,000 pages and its child `likes`
//! has a million rows, a slice of 5,000 rows is five pages of `posts`. A slice can be smaller than
//! a page, so its start (the *place*) is a page number with a fraction.

use super::walk::{Faults, Walk};
use crate::attachment::table::Table;
use crate::engines::rollup;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record};

/// Returns, for table $1: the pages of its largest partition, its total pages, the number of
/// partitions that have pages, and the rows per page according to the statistics. An unpartitioned
/// table counts as one partition.
const SIZE: &str = "
SELECT coalesce(max(pages), 0), coalesce(sum(pages), 0)::bigint, count(*) FILTER (WHERE pages > 0),
       coalesce(sum(reltuples) FILTER (WHERE reltuples > 0) / nullif(sum(relpages), 0), 0)::float8
FROM pg_class c, LATERAL (SELECT pg_relation_size(c.oid) / current_setting('block_size')::int) AS size (pages)
WHERE c.relkind = 'r' AND c.oid = ANY ($1 || ARRAY(SELECT relid::oid FROM pg_partition_tree($1)))";

/// The page and the item of a `ctid`.
type Tid = (i64, i64);

struct TableSize {
    pages: i64,
    rows_of_page: f64,
    rows: i64,
}

impl TableSize {
    /// Estimates the table's size. Statistics can be missing or old, so this also counts the rows
    /// of a middle page, and uses the higher number of rows per page.
    fn of(table: &Table) -> TableSize {
        let read = |row: &Record| {
            (
                row.required(1),
                row.required(2),
                row.required(3),
                row.required(4),
            )
        };
        let (pages, all_pages, partitions, by_statistics): (i64, i64, i64, f64) =
            query::rows(SIZE, &[table.oid.into()], read)
                .pop()
                .unwrap_or_default();

        let middle = all_pages / partitions.max(1) / 2;
        let range = between((middle, 0), Some((middle + 1, 0)));
        let count = format!("SELECT count(*) FROM {} AS p WHERE {range}", table.name);
        let counted = with_tid_scans(|| query::values::<i64>(&count, &[])).pop();
        let rows_of_page =
            by_statistics.max(counted.unwrap_or(0) as f64 / partitions.max(1) as f64);

        TableSize {
            pages,
            rows_of_page,
            // Do not count the last page of each partition, which may be almost empty.
            rows: (rows_of_page * (all_pages - partitions).max(1) as f64) as i64,
        }
    }
}

pub struct Pages {
    parent: Table,
    size: TableSize,
    /// The estimated row count of the largest table among the parent and its children with the same
    /// owner.
    rows: i64,
}

impl Pages {
    /// Returns `None` if the parent table no longer exists.
    pub fn of(parent: &str, children: &[String]) -> Option<Pages> {
        let parent = Table::parse(parent)?;
        let size = TableSize::of(&parent);
        let children = children.iter().filter_map(|child| Table::parse(child));
        let children = children.filter(|child| child.owner == parent.owner);
        let rows = children
            .map(|child| TableSize::of(&child).rows)
            .fold(size.rows, i64::max);
        Some(Pages { parent, size, rows })
    }

    /// Counts an empty parent as one page. Otherwise its slices would cover none of the rows of a
    /// large child, and a pass would need a step for each of them.
    fn pages(&self) -> f64 {
        self.size.pages.max(1) as f64
    }

    fn pages_per_row(&self) -> f64 {
        self.pages() / self.rows as f64
    }

    /// Maps a place to a `ctid`. A later place never has an earlier `ctid`, so slices leave no
    /// gaps.
    fn tid(&self, place: f64) -> Tid {
        (
            place as i64,
            (place.fract() * self.size.rows_of_page) as i64,
        )
    }

    /// Returns the `ctid` that follows the last row matching the SQL condition `range`, or `None`
    /// if no row matches.
    fn after_last_row(&self, range: &str) -> Option<Tid> {
        let last = format!(
            "SELECT max(p.ctid)::text FROM {} AS p WHERE {range}",
            self.parent.name
        );
        let last = with_tid_scans(|| query::values::<String>(&last, &[])).pop()?;
        let (page, item) = last.trim_matches(['(', ')']).split_once(',')?;
        Some((page.parse().ok()?, item.parse::<i64>().ok()? + 1))
    }

    fn check(&self, range: &str) -> Result<(), Faults> {
        Faults::unless_zero(with_tid_scans(|| {
            rollup::count_differences(self.parent.oid, Some(range))
        }))
    }
}

impl Walk for Pages {
    type Marks = Tid;
    /// A page number with a fraction: 7.5 is the middle of page 7.
    type Place = f64;

    fn rows(&self) -> i64 {
        self.rows
    }

    fn end(&self) -> Tid {
        let last_page = ((self.size.pages - 1).max(0), 0);
        self.after_last_row(&between(last_page, None))
            .unwrap_or(last_page)
    }

    fn check_new(&self, mark: &mut Tid, limit: i64) -> Result<bool, Faults> {
        if mark.0 >= self.size.pages {
            // The table has shrunk, as after VACUUM, so new rows now begin at its current end.
            *mark = self.end();
        }

        let until = mark.0 + 1 + (limit as f64 * self.pages_per_row()) as i64;
        let until = (until < self.size.pages).then_some((until, 0));
        let range = between(*mark, until);
        let after_last_row = self.after_last_row(&range);
        if after_last_row.is_some() {
            self.check(&range)?;
        }
        *mark = until.or(after_last_row).unwrap_or(*mark);
        Ok(until.is_some())
    }

    fn check_next(&self, place: &mut f64, limit: i64) -> Result<i64, Faults> {
        let from = *place;
        let per_row = self.pages_per_row();
        let left = ((self.pages() - from) / per_row).max(0.0);
        let until = (limit as f64 + 0.5 < left).then_some(from + limit as f64 * per_row);
        self.check(&between(self.tid(from), until.map(|until| self.tid(until))))?;
        *place = until.unwrap_or(0.0);
        Ok(until.map_or(left as i64, |_| limit))
    }
}

/// Returns the SQL condition `from <= p.ctid < until`. Without `until`, it has no upper bound.
fn between(from: Tid, until: Option<Tid>) -> String {
    let until = until.map(|(page, item)| format!(" AND p.ctid < '({page},{item})'"));
    format!(
        "p.ctid >= '({},{})'{}",
        from.0,
        from.1,
        until.unwrap_or_default()
    )
}

/// Discourages the planner from reading a whole table or index for a slice.
fn with_tid_scans<T>(work: impl FnOnce() -> T) -> T {
    let settings = [(c"enable_seqscan", "off"), (c"cpu_index_tuple_cost", "10")];
    with_settings(&settings, work)
}

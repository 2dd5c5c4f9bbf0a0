//! Counts the work of each operation in `work/`, and checks that it grows no faster than the data.
//!
//! The work is the number of rows that all plan nodes process, as `auto_explain` reports them for
//! the operation and its nested statements. Unlike the tuples that were read, this includes the rows
//! that a join compares and discards. Queries of the system catalogues alone do not count.
//!
//! A file has a schema, then the data below `-- data`, and then the operations below
//! `-- operations`. An operation is one line, which runs as one transaction:
//!
//! ```text
//! one: UPDATE users SET name = 'x' WHERE id = <i>
//! all: UPDATE users SET name = 'x' WHERE id % 10 = <i>
//! ```
//!
//! `<n>` is the size of the data, and `<i>` the number of the call in its session, from 1 to 7. With
//! ten times the data, `one` may do twice the work, and `all` 15 times. The first and the last call
//! are checked, because PostgreSQL can switch to a generic plan after five. A line that begins with
//! `first:` runs after the data is loaded, in a transaction of its own.

use crate::claims::support::client::run;
use crate::claims::support::cluster::{Cluster, Database};
use crate::claims::support::long::is_long;
use postgres::NoTls;
use std::sync::{Arc, Mutex};

const SIZES: [usize; 2] = [200, 2000];
const CALLS: usize = 7;

/// An operation may always do this much work. The planner rightly reads a table of a few pages in
/// full, so a small count can double without any cause in our SQL.
const NEGLIGIBLE: f64 = 500.0;

const EXPLAIN_EVERYTHING: &str = "
LOAD 'auto_explain';
SET auto_explain.log_analyze = on;
SET auto_explain.log_timing = off;
SET auto_explain.log_nested_statements = on;
SET auto_explain.log_level = info;
SET auto_explain.log_min_duration = 0";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Statistics {
    Fresh,
    Missing,
    OfEmptyTables,
}

/// The rows that one call has processed, and the plan that has processed the most.
#[derive(Clone, Default)]
struct Work {
    rows: f64,
    largest_rows: f64,
    largest_plan: String,
}

impl Work {
    fn add(&mut self, plan: &str) {
        let rows = processed_rows(plan);
        self.rows += rows;
        if rows > self.largest_rows {
            self.largest_rows = rows;
            self.largest_plan = plan.to_owned();
        }
    }
}

fn number_after(line: &str, label: &str) -> Option<f64> {
    let (_, rest) = line.split_once(label)?;
    rest.split([' ', ')']).next()?.parse().ok()
}

/// Adds up the rows that the nodes of a plan in text format have returned or removed.
fn processed_rows(plan: &str) -> f64 {
    let mut rows = 0.0;
    let mut loops = 0.0;
    for line in plan.lines() {
        if let Some(returned) = number_after(line, "(actual rows=") {
            loops = number_after(line, " loops=").expect("the loops of a node");
            // The rows are a rounded average, so a loop without any counts as one.
            rows += loops * returned.max(1.0);
        } else if line.trim_start().starts_with("Rows Removed by") {
            rows += loops * number_after(line, ": ").expect("the removed rows");
        }
    }

    let reads_table = |line: &&str| {
        let scans = ["Seq Scan on ", "Scan using ", "Heap Scan on "];
        scans.iter().any(|scan| line.contains(scan))
    };
    let tables: Vec<&str> = plan.lines().filter(reads_table).collect();
    if !tables.is_empty() && tables.iter().all(|line| line.contains(" on pg_")) {
        return 0.0;
    }
    rows
}

struct Workload<'a> {
    schema: &'a str,
    data: &'a str,
    lines: &'a str,
}

impl<'a> Workload<'a> {
    fn parse(file: &'a str) -> Workload<'a> {
        let (schema, rest) = file.split_once("\n-- data\n").expect("the data");
        let (data, lines) = rest.split_once("\n-- operations\n").expect("operations");
        Workload {
            schema,
            data,
            lines,
        }
    }

    fn load(&self, cluster: &'a Cluster, size: usize, statistics: Statistics) -> Database<'a> {
        let database = Database::with_modules(cluster, "none");
        let mut client = database.connect();
        run(&mut client, self.schema);
        if statistics == Statistics::OfEmptyTables {
            run(&mut client, "ANALYZE");
        }

        let later = self
            .lines
            .lines()
            .filter_map(|line| line.strip_prefix("first: "));
        for statements in [self.data].into_iter().chain(later) {
            run(&mut client, &statements.replace("<n>", &size.to_string()));
        }
        if statistics == Statistics::Fresh {
            run(&mut client, "ANALYZE");
        }
        database
    }

    /// Returns each operation with the factor by which its work may grow.
    fn operations(&self) -> Vec<(f64, &'a str)> {
        let mut operations = Vec::new();
        for line in self.lines.lines() {
            match line.split_once(": ") {
                Some(("one", sql)) => operations.push((2.0, sql)),
                Some(("all", sql)) => operations.push((15.0, sql)),
                Some(("first", _)) => {}
                _ => assert!(line.is_empty() || line.starts_with("--"), "{line}"),
            }
        }
        operations
    }
}

/// Runs an operation in a copy of the database. Returns the work of its first and its last call.
fn measure(cluster: &Cluster, loaded: &Database, size: usize, operation: &str) -> [Work; 2] {
    let copy = Database::copy(cluster, &loaded.name);
    let work = Arc::new(Mutex::new(Work::default()));
    let counted = Arc::clone(&work);
    let mut client = cluster
        .config(&copy.name, "postgres")
        .notice_callback(move |notice| {
            if notice.message().starts_with("duration: ") {
                counted.lock().expect("the count").add(notice.message());
            }
        })
        .connect(NoTls)
        .expect("connect");

    let mut calls = Vec::new();
    for call in 1..=CALLS {
        let is_counted = call == 1 || call == CALLS;
        let stop = "SET auto_explain.log_min_duration = -1";
        run(
            &mut client,
            if is_counted { EXPLAIN_EVERYTHING } else { stop },
        );

        let sql = operation.replace("<i>", &call.to_string());
        run(&mut client, &sql.replace("<n>", &size.to_string()));
        calls.push(std::mem::take(&mut *work.lock().expect("the count")));
    }
    assert!(calls[0].rows > 0.0, "no plan was reported for {operation}");
    [calls[0].clone(), calls[CALLS - 1].clone()]
}

/// The short form runs the operations of a file with only one kind of statistics.
/// `COMMUNITY_CORE_OPERATION=text` runs only the operations that contain that text, with each kind.
fn check(name: &str, short_form: Statistics) {
    let path = format!("{}/pgrx-tests/operations/work/{name}.sql", env!("CHECKOUT"));
    let file = std::fs::read_to_string(&path).expect(&path);
    let cluster = Cluster::private(&["autovacuum=off"]);
    let workload = Workload::parse(&file);
    let chosen = std::env::var("COMMUNITY_CORE_OPERATION").ok();
    let is_complete = is_long() || chosen.is_some();
    let mut operations = workload.operations();
    operations.retain(|(_, sql)| sql.contains(chosen.as_deref().unwrap_or("")));

    let mut faults = String::new();
    for statistics in [
        Statistics::Fresh,
        Statistics::Missing,
        Statistics::OfEmptyTables,
    ] {
        if operations.is_empty() || !is_complete && statistics != short_form {
            continue;
        }
        let loaded = SIZES.map(|size| (size, workload.load(&cluster, size, statistics)));

        for (limit, operation) in &operations {
            let [small, large] = loaded
                .each_ref()
                .map(|(size, database)| measure(&cluster, database, *size, operation));
            for (call, (small, large)) in [1, CALLS].iter().zip(small.iter().zip(&large)) {
                if large.rows > NEGLIGIBLE.max(limit * small.rows) {
                    faults += &format!(
                        "\nGROWS from {} to {} rows, in call {call} with statistics {statistics:?}: {operation}\n{}\n",
                        small.rows, large.rows, large.largest_plan
                    );
                }
            }
        }
    }
    assert!(faults.is_empty(), "{faults}");
}

#[test]
fn the_rows_that_a_join_filter_removes_count_as_work() {
    let plan = "Nested Loop  (cost=0.00..1.00 rows=1 width=0) (actual rows=10 loops=1)
  Rows Removed by Join Filter: 90
  ->  Seq Scan on a  (cost=0.00..1.00 rows=1 width=0) (actual rows=10 loops=1)
  ->  CTE Scan on b  (cost=0.00..1.00 rows=1 width=0) (actual rows=10 loops=10)";
    assert_eq!(processed_rows(plan), 210.0);
    assert_eq!(processed_rows(&plan.replace(" on a", " on pg_class")), 0.0);
}

#[test]
fn the_work_of_rollups_grows_no_faster_than_the_data() {
    check("rollups", Statistics::Fresh);
}

#[test]
fn the_work_of_recounts_does_not_depend_on_a_misleading_estimate() {
    check("estimates", Statistics::Missing);
}

#[test]
fn the_work_of_rules_and_pairs_grows_no_faster_than_the_data() {
    check("input", Statistics::Missing);
}

#[test]
fn the_work_of_audit_logs_grows_no_faster_than_the_data() {
    check("audit", Statistics::Fresh);
}

#[test]
fn the_work_of_reverts_grows_no_faster_than_the_data() {
    check("undo", Statistics::Missing);
}

#[test]
fn the_work_of_benchmarks_grows_no_faster_than_the_data() {
    check("benchmarks", Statistics::Fresh);
}

#[test]
fn the_work_of_erasures_grows_no_faster_than_the_data() {
    check("erasure", Statistics::Missing);
}

#[test]
fn the_work_of_retention_policies_grows_no_faster_than_the_data() {
    check("retention", Statistics::OfEmptyTables);
}

#[test]
fn the_work_of_linkup_grows_no_faster_than_the_data() {
    check("linkup", Statistics::Fresh);
}

//! Reads the jobs, queues and checks that each module declares in `sql/<module>/recurring/`.

use crate::pg::query;
use crate::sql_files;

/// Returns the query that lists the modules' jobs as tasks of `maintain()`.
pub fn job_query() -> String {
    with_declared(include_str!("module_jobs.sql"), "jobs.sql")
}

/// Returns one query for each queue table of an installed module. It reports the queue's overdue
/// and failed rows for `status()`.
pub fn queue_checks() -> Vec<String> {
    query::values(
        &with_declared(include_str!("queries/queues.sql"), "queues.sql"),
        &[],
    )
}

/// A health check that a module implements as an SQL function, and the query that calls it.
pub struct ModuleCheck {
    pub name: String,
    pub query: String,
    pub schema: String,
}

pub fn module_checks() -> Vec<ModuleCheck> {
    let query = with_declared(include_str!("queries/module_checks.sql"), "checks.sql");
    query::rows(&query, &[], |row| ModuleCheck {
        name: row.required(1),
        query: row.required(2),
        schema: row.required(3),
    })
}

/// Replaces `@declared@` in `query` with the UNION ALL of every module's `file`, such as
/// `jobs.sql`. The module's name is added as the first column.
fn with_declared(query: &str, file: &str) -> String {
    let rows = |module: String| {
        let rows = sql_files::text(&format!("{module}/recurring"), file)?;
        Some(format!("SELECT '{module}', * FROM ({rows}) AS declared"))
    };
    let declared: Vec<_> = sql_files::subfolders("")
        .into_iter()
        .filter_map(rows)
        .collect();
    query.replace("@declared@", &declared.join(" UNION ALL "))
}

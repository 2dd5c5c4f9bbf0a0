//! Reads the jobs, queues and checks that each module declares in `sql/<module>/recurring/`.

use crate::pg::query;
use crate::sql_files;

/// Returns the queries that list the statements of `maintain`.
pub fn task_queries() -> String {
    with_declared(include_str!("tasks.sql"), "jobs.sql")
}

/// Returns one check of `status` for each queue.
pub fn queue_checks() -> Vec<String> {
    query::values(
        &with_declared(include_str!("queries/queues.sql"), "queues.sql"),
        &[],
    )
}

/// A check that a module defines as a function.
pub struct ModuleCheck {
    pub name: String,
    pub query: String,
}

pub fn module_checks() -> Vec<ModuleCheck> {
    let query = with_declared(include_str!("queries/module_checks.sql"), "checks.sql");
    query::rows(&query, &[], |row| ModuleCheck {
        name: row.required(1),
        query: row.required(2),
    })
}

/// Replaces `@declared@` by the rows of every module's `file`, after the module's name.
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

//! Lets one benchmark hold many questions or rounds. Each series has values, blocks and totals of its own.
//!
//! The series is the first element of every stored label, and no group leaves it out. Only a benchmark with series has
//! the columns `series` of `<name>_people`, which is part of its key, and `present` of `<name>_withdrawn`.

use super::changes::cooldown;
use super::name::BenchmarkName;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self};
use crate::pg::query;

/// The name of the column in the source and in the view.
pub const COLUMN: &str = "series";

const ADD: &str = "
ALTER TABLE <people> ADD series text COLLATE \"C\", ADD PRIMARY KEY (subject, series);
ALTER TABLE <withdrawn> ADD present jsonb";

const REMOVE: &str = "
ALTER TABLE <people> DROP series, ADD PRIMARY KEY (subject);
ALTER TABLE <withdrawn> DROP present";

/// Gives the tables of a benchmark without people their columns for series, or takes them away.
pub fn switch(name: &BenchmarkName) {
    // The memory's hashes contain the series, so they match nobody afterwards.
    if !name.rows("TABLE <memory> LIMIT 1", &[], |_| ()).is_empty() {
        cooldown::start_for_everybody(name);
    }
    if let Some(key) = constraints::primary_key(name.required("people")) {
        query::execute_ddl(
            &(name.sql("ALTER TABLE <people> DROP CONSTRAINT ") + &catalog::quote_ident(&key.name)),
        );
    }
    query::execute_ddl(&name.sql(if name.has_series() { REMOVE } else { ADD }));
}

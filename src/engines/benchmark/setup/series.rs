//! Lets one benchmark contain many series, such as the questions of a survey. Each series has its
//! own values and totals.
//!
//! The series is the first element of every stored array of dimension values, and is never NULL
//! there. Only a benchmark with series has the column `series` in the key of `<name>_people`, and
//! the column `present` in `<name>_withdrawn`.

use crate::engines::benchmark::changes::cooldown;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self};
use crate::pg::query;

/// The column that identifies the series, in the user's source query and in the benchmark's view.
pub const COLUMN: &str = "series";

const ADD: &str = "
ALTER TABLE <people> ADD series text COLLATE \"C\", ADD PRIMARY KEY (subject, series);
ALTER TABLE <withdrawn> ADD present jsonb";

const REMOVE: &str = "
ALTER TABLE <people> DROP series, ADD PRIMARY KEY (subject);
ALTER TABLE <withdrawn> DROP present";

/// Adds the columns `series` and `present` if the benchmark's tables lack them, and drops them
/// otherwise. `<name>_people` must be empty.
pub fn switch(name: &BenchmarkName) {
    // `<name>_memory` identifies recently published people by a hash that includes the series, if
    // there is one. After the switch these hashes match nobody, so exclude everybody for 30 days.
    if cooldown::is_remembered(name) {
        cooldown::start_for_everybody(name);
    }

    if let Some(key) = constraints::primary_key(name.required("people")) {
        query::execute_ddl(
            &(name.sql("ALTER TABLE <people> DROP CONSTRAINT ") + &catalog::quote_ident(&key.name)),
        );
    }
    query::execute_ddl(&name.sql(if name.has_series() { REMOVE } else { ADD }));
}

//! Lets one benchmark hold many questions or rounds. Each series has values, blocks and totals of its own.
//!
//! The series is the first element of every stored label, and no group leaves it out. Only a benchmark with series has
//! the columns `series` of `<name>_people`, which is part of its key, and `present` of `<name>_withdrawn`.

use super::changes::rest;
use super::name::BenchmarkName;
use crate::error;
use crate::pg::catalog::constraints;
use crate::pg::catalog::{self, run};
use pgrx::prelude::*;

/// The name of the column in the source and in the view.
pub const COLUMN: &str = "series";

const ADD: &str = "
ALTER TABLE <people> ADD series text COLLATE \"C\", DROP CONSTRAINT <former_key>, ADD PRIMARY KEY (subject, series);
ALTER TABLE <withdrawn> ADD present jsonb";

const REMOVE: &str = "
ALTER TABLE <people> DROP series, ADD PRIMARY KEY (subject);
ALTER TABLE <withdrawn> DROP present";

/// Checks whether the source has the column. One that is named as a dimension stays a dimension.
pub fn is_in_source(source: &str, dimensions: &[String]) -> bool {
    let statement = format!("SELECT * FROM (\n{source}\n) AS source LIMIT 0");
    let has_column = Spi::connect(|client| {
        let rows = client.select(&statement, None, &[]);
        rows.map(|rows| rows.column_ordinal(COLUMN).is_ok())
    });
    has_column.unwrap_or_else(|failure| error::spi(failure))
        && !dimensions.iter().any(|name| name == COLUMN)
}

/// Gives the tables of a benchmark without people their columns for series, or takes them away.
pub fn switch(name: &BenchmarkName) {
    // The memory's hashes contain the series, so they match nobody afterwards.
    if !name.rows("TABLE <memory> LIMIT 1", &[], |_| ()).is_empty() {
        rest::rest_everybody(name);
    }
    let key = constraints::primary_key(name.required("people"))
        .map(|key| catalog::quote_ident(&key.name))
        .unwrap_or_default();
    let statements = if name.has_series() { REMOVE } else { ADD };
    run(&name.sql(statements).replace("<former_key>", &key));
}

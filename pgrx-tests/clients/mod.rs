//! Tests of the tables as ORMs, PostgREST and the manual use them.

mod orms;
mod plans;
mod refusals;
mod whole_rows;

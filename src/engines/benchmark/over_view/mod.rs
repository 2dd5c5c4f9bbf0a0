//! `benchmark_table()` over a view with one row per person, which may join many tables.
//!
//! A table is *tied* if one of its rows can affect only the person whom a column identifies, either
//! directly or through one unique key. Tied tables get the benchmark's triggers. A view is refused
//! if any other table can end a consent or remove a person's row. Such a table may still supply the
//! value or a dimension, and the daily full refresh finds its changes.
//!
//! 1. [`ties`] finds the tied columns, and [`effects`] what each table can do to a person. [`plan`]
//!    combines them, and chooses the triggers or refuses the view.
//! 2. The triggers only collect ids. [`super::changes::recheck`] reads the view for those people
//!    when the transaction commits.
//! 3. [`failure`] hides the benchmark while the view raises errors.
//! 4. `calls::view_migrations` repeats the analysis after DDL, `setup::view_checks` reports to
//!    `status()`, and [`logged_rows`] tells an undo whose consent a row affects.

mod effects;
pub mod failure;
pub mod logged_rows;
mod person_view;
pub mod plan;
pub mod ties;

pub use person_view::PersonView;

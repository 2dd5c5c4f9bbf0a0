//! Implements the calls that change a benchmark. They use all other folders of the engine.
//!
//! [`create`] sets up a benchmark, and [`from_table`] derives its arguments from a table or view.
//! [`view_migrations`] repeats that after DDL. [`refresh`] publishes the changes, and [`daily`]
//! schedules a full refresh. [`options`] and [`brackets_switch`] apply the changes of
//! `set_option()`. [`bracket_view`] implements `create_bracket_view()`.

pub mod bracket_view;
pub mod brackets_switch;
pub mod create;
pub mod daily;
pub mod from_table;
pub mod options;
pub mod refresh;
pub mod view_migrations;

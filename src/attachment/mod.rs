//! The code that all features (engines) share. An attachment is one feature configured on one table, such as a rollup.
//!
//! An attachment is defined only by its triggers. Their single [`argument`] is a JSON string, whose type implements
//! [`feature::FeatureSpec`]. Through that trait an engine describes itself once: its triggers, its [`names`], its [`problem`]s, and
//! the call that detaches it. The [`store`] reads and writes the triggers. Create calls, migrations and `status()` all
//! [`check`] the same description.
//!
//! Two parts depend on no trigger: [`lost_rules`] finds the [`stored_rules`] rules that a table lacks, and [`daily`] checks read the data.
//! A health check reports each problem as a [`finding`], with a [`fix`] for it.

pub mod argument;
pub mod cause;
pub mod check;
pub mod compat;
pub mod daily;
pub mod feature;
pub mod finding;
pub mod fix;
pub mod guard;
pub mod listing;
pub mod literal;
pub mod locks;
pub mod lost_rules;
pub mod module_script;
pub mod names;
pub mod options;
pub mod partitions;
pub mod problem;
pub mod secrets;
pub mod side_tables;
pub mod store;
pub mod stored_rules;
pub mod table;
pub mod trigger;
pub mod trigger_text;

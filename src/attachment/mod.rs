//! The code that all features share. An *attachment* is one feature configured on one table, such
//! as the audit triggers of `posts`. A create call, such as `create_rollup()`, sets a feature up,
//! and a detach call, such as `drop_rollup()`, removes it.
//!
//! An attachment is defined only by its triggers. Their single [`argument`] is a JSON string, whose
//! type implements [`feature::FeatureSpec`]. Through that trait a feature describes itself once:
//! the triggers that it needs, the [`names`] of its tables and columns, and the [`problem`]s that
//! keep it from working. A typical create call acquires its [`locks`], finds out which kind of
//! [`call`] it is, has [`check`] validate the description, and has the [`store`] create the
//! triggers. Migrations and `status()` repeat that validation.
//!
//! Triggers can be dropped or bypassed. So [`stored_rules`] keeps a copy of each definition, from
//! which [`lost_rules`] finds the features that a table has lost. [`bypass`] finds the writes that
//! fire no trigger, and [`daily`] checks read the data. A health check reports each problem as a
//! [`finding`], with a [`fix`] for it.

pub mod argument;
pub mod bypass;
pub mod call;
pub mod cause;
pub mod check;
pub mod content_types;
pub mod daily;
pub mod feature;
pub mod finding;
pub mod fix;
pub mod guard;
pub mod listing;
pub mod literal;
pub mod locks;
pub mod lost_rules;
pub mod module_base;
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
pub mod upsert;

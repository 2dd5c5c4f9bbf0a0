//! Installs a module on tables that the application already has, which is called *adopting* them.
//!
//! [`adopt`] determines these tables. It collects each conflict ([`obstacles`], [`clashes`],
//! [`table_structure`], [`addresses`]) and each warning ([`dangers`], [`open_columns`], [`roles`])
//! as a [`finding`], which `plan_module` returns. [`table_access`] decides whether a
//! table gets the module's policies and grants, which [`usage`] lists. [`superseded`] drops and
//! restores the application's objects that the module replaces.
//!
//! [`confirmation`] withholds the whole module until the owner has checked the adopted rows that
//! decide who has access.

pub mod addresses;
pub mod adopt;
pub mod clashes;
pub mod confirmation;
pub mod dangers;
pub mod finding;
pub mod moved_columns;
pub mod obstacles;
pub mod open_columns;
mod readable_logs;
mod roles;
pub mod superseded;
pub mod table_access;
pub mod table_structure;
pub mod usage;

//! Installs a module over tables that the application already has.
//!
//! [`adopt`] collects the conflicts ([`obstacles`], [`clashes`]) and warnings ([`dangers`]), which [`plan`] returns for
//! `plan_module`. [`table_access`] decides whether a table gets the module's policies and grants.

pub mod addresses;
pub mod adopt;
pub mod clashes;
pub mod dangers;
pub mod finding;
pub mod obstacles;
pub mod open_columns;
pub mod plan;
pub mod superseded;
pub mod table_access;
pub mod table_structure;
pub mod usage;

//! Describes a benchmark's stored objects, for all other folders of the engine.
//!
//! `tables.sql` defines the tables, [`name`] finds them and the views again, and [`layout`]
//! migrates those of an earlier release. [`statements`] has the SQL that reads and writes
//! them. [`triggers`] creates and finds the triggers on the watched tables, and [`options`] reads
//! the options of the published view. [`range`] finds `minimum` and `maximum` again, and
//! [`exclusions`] has the stored counts of the people whose value is unusable. [`buckets`] counts
//! the other people by their rounded value.
//!
//! [`person_id`] converts people's ids, [`consent`] defines who consents, and [`person_row`]
//! describes a table in which one row has all of a person's data. [`anonymous`] excludes anonymous
//! accounts, and [`tenant`] keeps one tenant from using the benchmark of another.

pub mod anonymous;
pub mod buckets;
pub mod consent;
pub mod exclusions;
pub mod layout;
pub mod name;
pub mod options;
pub mod person_id;
pub mod person_row;
pub mod range;
pub mod statements;
pub mod tenant;
pub mod triggers;

//! The code for reading an audit log that history, feed, undo and erasure share. Each of them runs
//! its own queries, with its own role and snapshot.
//!
//! [`layout`] replaces the placeholders in those queries with the log's actual columns. [`entry`]
//! parses the resulting entries (rows of the log), and [`image`] the JSON rows in them. [`key`]
//! converts primary keys and actors to the text that entries store. [`settings`] recognizes the rows
//! whose values are secrets.
//!
//! Entries use the table and column names of their time. Migrations are recorded in the log as
//! metadata, which `log/notes.rs` caches. From these notes, each table in a log's [`scope`] gets a
//! [`timeline`], with its previous [`names`] and [`columns`].

pub mod columns;
pub mod entry;
pub mod image;
pub mod key;
pub mod layout;
pub mod names;
pub mod scope;
pub mod settings;
pub mod timeline;

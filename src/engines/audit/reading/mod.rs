//! The one reader of a log, which history, feed, undo and erasure share. Each runs its own statements, with its own role and
//! snapshot.
//!
//! [`layout`] fills the holes of these statements, and [`entry`] reads their rows. [`notes`] reads a log's notes once. They
//! give each table of a [`scope`] its [`timeline`], with its former [`names`] and [`columns`]. [`key`] spells keys and actors.

pub mod column_name;
pub mod columns;
pub mod entry;
pub mod image;
pub mod key;
pub mod layout;
pub mod names;
pub mod notes;
pub mod scope;
pub mod timeline;

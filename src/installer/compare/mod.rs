//! Describes a schema as a list of facts, and compares two such lists. A *fact* is one object, such
//! as a column, policy or grant, with its definition as PostgreSQL prints it.
//!
//! [`describe`] reads the facts from the catalog, and [`kind`] lists their kinds. [`difference`]
//! compares them, but accepts the values ([`value_list`]) and rollups ([`rollup_list`]) that an
//! application has added. [`facts`] and [`sql_names`] extract details from a definition's text, and
//! [`statements`] generates the SQL that creates or drops a fact.

pub mod describe;
pub mod difference;
pub mod facts;
pub mod kind;
pub mod rollup_list;
pub mod sql_names;
pub mod statements;
pub mod value_list;

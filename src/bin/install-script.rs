//! Prints the SQL script that CREATE EXTENSION runs. pgrx's macros describe every function in a section of the library;
//! this writes the description as SQL, as `cargo pgrx schema` does.
//! usage: install-script SECTION_FILE CONTROL_FILE

use pgrx_sql_entity_graph::section::decode_entities;
use pgrx_sql_entity_graph::{ControlFile, PgrxSql, SqlGraphEntity};
use std::error::Error;

fn main() -> Result<(), Box<dyn Error + Send + Sync>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [section, control] = arguments.as_slice() else {
        return Err("usage: install-script SECTION_FILE CONTROL_FILE".into());
    };
    let section = std::fs::read(section)?;
    let control = ControlFile::from_path_with_cargo_version(control, env!("CARGO_PKG_VERSION"))?;
    let entities = decode_entities(&section)?.into_iter();
    let entities = entities.chain([SqlGraphEntity::ExtensionRoot(control)]);
    let mut script = PgrxSql::build(entities, env!("CARGO_PKG_NAME").to_owned(), false)?;
    // As in `cargo pgrx install --test`. pgrx's test harness creates the schema `tests` itself.
    script.shared_test_schema = cfg!(feature = "pg_test");
    script.write(&mut std::io::stdout())?;
    Ok(())
}

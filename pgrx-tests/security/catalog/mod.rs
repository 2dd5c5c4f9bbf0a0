//! Claims about what the catalogue of every installed module must look like, by the rules that
//! Supabase's linter checks (splinter) and a few stricter ones. Each query names what offends; what
//! may offend is written out with the reason, so that an exception is a line somebody has read.

mod access;
mod careless;
mod functions;
mod policies;
mod tables;

use pgrx::prelude::*;

/// The schemas that hold a module, as the others use it.
const MODULE: &str = "WITH RECURSIVE module AS (SELECT schema, schema::regnamespace AS oid FROM community_state.module)";

/// Exactly `allowed` offend, as far as their modules are installed, and the page on security names each.
fn offenders(query: &str, allowed: &[&str]) {
    let page = include_str!("../../../docs/security.md");
    for exception in allowed {
        // Arguments, roles and commands are left out.
        let words = exception
            .split('(')
            .next()
            .unwrap_or_default()
            .split([' ', ':', ',']);
        for name in words.filter(|word| word.contains(['.', '_'])) {
            assert!(
                page.contains(&format!("`{name}`")),
                "docs/security.md does not justify {name}"
            );
        }
    }
    let found = Spi::connect(|client| {
        let rows = client.select(&format!("{MODULE} {query}"), None, &[])?;
        rows.map(|row| Ok(row.get::<String>(1)?.unwrap_or_default()))
            .collect::<Result<Vec<_>, spi::Error>>()
    })
    .expect("a query of the catalogue");
    let new: Vec<_> = found
        .iter()
        .filter(|name| !allowed.contains(&name.as_str()))
        .collect();
    assert!(new.is_empty(), "offend: {new:#?}");
    let gone: Vec<_> = allowed
        .iter()
        .filter(|name| {
            let schema = name.split('.').next().unwrap_or_default();
            let installed = Spi::connect(|client| {
                client
                    .select(
                        "SELECT 1 FROM community_state.module WHERE schema = $1",
                        None,
                        &[schema.into()],
                    )
                    .map(|rows| !rows.is_empty())
            });
            installed == Ok(true) && !found.iter().any(|f| f == **name)
        })
        .collect();
    assert!(
        gone.is_empty(),
        "no longer offend, take them off the list: {gone:?}"
    );
}

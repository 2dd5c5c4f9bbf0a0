//! Writes a row into each table of a module in every way that client.sql knows.

use crate::claims::support::request::{As, be, run, text};

pub const PEOPLE: &str = "INSERT INTO auth.users (id, email) SELECT ('00000000-0000-4000-8000-00000000000' || n)::uuid, n || '@example.org'
                      FROM unnest('{a,b,c}'::text[]) n";

/// Writes one row into each table and returns what fails. `#a` to `#c` are people, `#1` and so on other rows.
pub fn failures(who: As, schema: &str, rows: &[(&str, &str)]) -> Vec<String> {
    be(As::Owner);
    run(include_str!("client.sql"));
    be(who);
    let mut failures = Vec::new();
    for (table, given) in rows {
        let given = expand(given);
        let answer = text(&format!(
            "SELECT array_to_string(pg_temp.write_whole_rows('{schema}.{table}', '{given}'), E'\\n')"
        ));
        failures.extend(answer.lines().map(str::to_owned));
    }
    be(As::Owner);
    failures
}

pub fn expand(text: &str) -> String {
    let mut parts = text.split('#');
    let mut expanded = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        expanded += "00000000-0000-4000-8000-00000000000";
        expanded += part;
    }
    expanded
}

/// Tables into which a role may insert and that have no row above, less those that the database writes itself.
fn left_out(
    role: &str,
    schema: &str,
    rows: &[(&str, &str)],
    written_by_the_database: &[&str],
) -> Vec<String> {
    let tables = text(&format!(
        "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class
         WHERE relnamespace = '{schema}'::regnamespace AND relkind IN ('r', 'p') AND has_table_privilege('{role}', oid, 'INSERT')
           -- Each module has this table, which the database writes.
           AND relname <> 'quota_usage'"
    ));
    let is_tried = |table: &&str| {
        rows.iter().any(|(tried, _)| tried == table) || written_by_the_database.contains(table)
    };
    tables
        .split(' ')
        .filter(|table| !is_tried(table))
        .map(str::to_owned)
        .collect()
}

pub fn whole_rows_work(
    who: As,
    role: &str,
    schema: &str,
    rows: &[(&str, &str)],
    written_by_the_database: &[&str],
) {
    assert_eq!(
        left_out(role, schema, rows, written_by_the_database),
        [""; 0]
    );
    let failures = failures(who, schema, rows);
    assert!(failures.is_empty(), "{failures:#?}");
}

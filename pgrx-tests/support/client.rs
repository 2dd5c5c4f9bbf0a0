//! Reads values through a connection.

use postgres::{Client, GenericClient};

pub fn run(client: &mut impl GenericClient, statements: &str) {
    client.batch_execute(statements).expect(statements);
}

/// Returns the text that a query gives; an empty one for NULL.
pub fn one(client: &mut Client, sql: &str) -> String {
    let row = client.query_one(sql, &[]).expect(sql);
    row.get::<_, Option<String>>(0).unwrap_or_default()
}

/// Returns the value of an expression or a query of any type, as text.
pub fn as_text(client: &mut Client, sql: &str) -> String {
    one(client, &format!("SELECT ({sql})::text"))
}

pub fn number(client: &mut Client, sql: &str) -> i64 {
    client.query_one(sql, &[]).expect(sql).get(0)
}

pub fn texts(client: &mut Client, sql: &str) -> Vec<String> {
    let rows = client.query(sql, &[]).expect(sql);
    rows.iter().map(|row| row.get(0)).collect()
}

/// Returns the id of the person with this number.
pub fn person(number: usize) -> String {
    format!("00000000-0000-4000-8000-{number:012}")
}

pub fn count(values: &[String], wanted: &str) -> usize {
    values.iter().filter(|value| *value == wanted).count()
}

//! An access matrix: what each role may do with each table of a module, as data in a text file.
//! A line is `table | operation | statement | what role 1 gets | what role 2 gets | …`; a line that
//! begins with `#+` is a statement run beforehand; other lines with `#` are for the reader. The
//! operation `call` is a function of the module's, given with its arguments.

use super::request::{As, be, outcome, refusal, run, text};
use std::collections::HashMap;

pub struct Matrix<'a> {
    pub schema: &'a str,
    pub text: &'static str,
    /// The value of each `{placeholder}`.
    pub names: Vec<(&'static str, String)>,
    /// The role of each column, with its name in the file.
    pub roles: Vec<(&'static str, As<'a>)>,
}

struct Line {
    table: &'static str,
    operation: &'static str,
    statement: &'static str,
    allowed: Vec<&'static str>,
}

impl Matrix<'_> {
    fn lines(&self) -> Vec<Line> {
        let rows = self
            .text
            .lines()
            .filter(|line| !line.is_empty() && !line.starts_with('#'));
        rows.map(|line| {
            let cells: Vec<_> = line.split('|').map(str::trim).collect();
            assert_eq!(cells.len(), 3 + self.roles.len(), "{line}");
            Line {
                table: cells[0],
                operation: cells[1],
                statement: cells[2],
                allowed: cells[3..].to_vec(),
            }
        })
        .collect()
    }

    /// `any` stands for the four operations, written so that only the permission is tried.
    fn statements(&self, line: &Line) -> Vec<String> {
        let table = format!("{}.{}", self.schema, line.table);
        match (line.operation, line.statement) {
            ("any", _) => {
                let column = text(&format!(
                    "SELECT quote_ident(attname) FROM pg_attribute
                     WHERE attrelid = '{table}'::regclass AND attnum > 0 AND NOT attisdropped LIMIT 1"
                ));
                vec![
                    format!("SELECT FROM {table}"),
                    format!("INSERT INTO {table} DEFAULT VALUES"),
                    format!("UPDATE {table} SET {column} = DEFAULT"),
                    format!("DELETE FROM {table}"),
                ]
            }
            ("call", call) => vec![format!("SELECT FROM {}.{call}", self.schema)],
            ("select", "") => vec![format!("SELECT FROM {table}")],
            ("delete", "") => vec![format!("DELETE FROM {table}")],
            ("select", rest) => {
                match rest.strip_prefix('(').and_then(|rest| rest.split_once(')')) {
                    Some((columns, rest)) => vec![format!("SELECT {columns} FROM {table}{rest}")],
                    None => vec![format!("SELECT FROM {table} {rest}")],
                }
            }
            ("delete", rest) => vec![format!("DELETE FROM {table} {rest}")],
            ("insert", values) => vec![format!("INSERT INTO {table} {values}")],
            ("update", set) => vec![format!("UPDATE {table} SET {set}")],
            (operation, _) => panic!("unknown operation {operation}"),
        }
    }

    fn named(&self, sql: &str) -> String {
        self.names.iter().fold(sql.to_owned(), |sql, (name, id)| {
            sql.replace(&format!("{{{name}}}"), &format!("'{id}'"))
        })
    }

    fn set_up(&self) {
        let statements = self.text.lines();
        for statement in statements.filter_map(|line| line.strip_prefix("#+ ")) {
            run(&self.named(statement));
        }
    }

    /// A refused INSERT says which rule refuses it.
    pub fn refusals_name_the_rule(&self) {
        self.set_up();
        let mut silent = Vec::new();
        let lines = self.lines().into_iter();
        for line in lines.filter(|line| line.operation == "insert") {
            let statement = self.named(&self.statements(&line)[0]);
            let roles = self.roles.iter().zip(&line.allowed);
            for ((role, who), _) in roles.filter(|(_, allowed)| **allowed == "denied") {
                if refusal(*who, &statement).contains("row-level security") {
                    silent.push(format!("{role}: {statement}"));
                }
            }
        }
        assert!(silent.is_empty(), "\n{}", silent.join("\n"));
    }

    /// Every role may do with every table what the matrix says and nothing else.
    pub fn holds(&self) {
        self.set_up();
        let mut wrong = Vec::new();
        for line in self.lines() {
            for statement in self.statements(&line) {
                for ((role, who), wanted) in self.roles.iter().zip(&line.allowed) {
                    let outcome = outcome(*who, &self.named(&statement));
                    let got = if outcome == "42501" {
                        "denied"
                    } else {
                        &outcome
                    };
                    if got != *wanted {
                        wrong.push(format!("{role}: {statement}: {got}, not {wanted}"));
                    }
                }
            }
        }
        assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    }

    /// Clients that send whole rows may do what the matrix allows, too: an INSERT that names every column, the same as
    /// an upsert where the role may update, and an UPDATE that sends back every column it read.
    pub fn holds_for_whole_rows(&self) {
        self.set_up();
        let mut wrong = Vec::new();
        let mut tried = 0;
        for line in self.lines() {
            let statement = self.named(line.statement);
            let table = format!("{}.{}", self.schema, line.table);
            for ((role, who), allowed) in self.roles.iter().zip(&line.allowed) {
                // Refusals, by their SQLSTATE or in a word, and what no row is there for.
                if *allowed == "0" || allowed.len() > 3 {
                    continue;
                }
                let whole_rows = match (line.operation, row(&statement)) {
                    ("insert", Some(given)) => whole_inserts(&table, &given, role),
                    ("update", _) => vec![whole_update(&table, &statement)],
                    _ => continue,
                };
                for statement in whole_rows {
                    tried += 1;
                    let got = outcome(*who, &statement);
                    if got != *allowed {
                        wrong.push(format!("{role}: {statement}: {got}, not {allowed}"));
                    }
                }
            }
        }
        assert!(tried > 0, "no line to try");
        assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    }

    /// Every table and view of the schema is in the matrix with every operation.
    pub fn covers_everything(&self) {
        let mut tried: HashMap<&str, Vec<&str>> = HashMap::new();
        for line in self.lines() {
            tried.entry(line.table).or_default().push(line.operation);
        }
        be(As::Owner);
        let relations = text(&format!(
            "SELECT string_agg(relname || ' ' || relkind::text, ',' ORDER BY relname) FROM pg_class
             WHERE relnamespace = '{}'::regnamespace AND relkind IN ('r', 'p', 'v', 'm', 'f')",
            self.schema
        ));
        let mut missing = Vec::new();
        for relation in relations.split(',') {
            let (table, kind) = relation.split_once(' ').expect("a name and a kind");
            let tried = tried.remove(table).unwrap_or_default();
            let wanted: &[&str] = if kind == "v" {
                &["select"]
            } else {
                &["select", "insert", "update", "delete"]
            };
            for operation in wanted {
                if !tried.contains(operation) && !tried.contains(&"any") {
                    missing.push(format!("{operation} on {table}"));
                }
            }
        }
        assert!(
            missing.is_empty(),
            "not in the matrix: {}",
            missing.join(", ")
        );
        assert!(tried.is_empty(), "no longer there: {:?}", tried.keys());
    }
}

/// Columns of `(a, b) VALUES (1, f('x, y'))` with their values; none for another form.
fn row(insert: &str) -> Option<HashMap<String, String>> {
    let (columns, values) = insert.strip_prefix('(')?.split_once(") VALUES (")?;
    let (mut depth, mut is_quoted, mut cells) = (0, false, vec![String::new()]);
    for letter in values.strip_suffix(')')?.chars() {
        match letter {
            '\'' => is_quoted = !is_quoted,
            '(' if !is_quoted => depth += 1,
            ')' if !is_quoted => depth -= 1,
            ',' if !is_quoted && depth == 0 => {
                cells.push(String::new());
                continue;
            }
            _ => {}
        }
        cells.last_mut()?.push(letter);
    }
    let columns = columns.split(',').map(|column| column.trim().to_owned());
    Some(columns.zip(cells).collect())
}

fn columns(table: &str) -> Vec<String> {
    let names = text(&format!(
        "SELECT string_agg(quote_ident(attname), ' ' ORDER BY attnum) FROM pg_attribute
         WHERE attrelid = '{table}'::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = ''"
    ));
    names.split(' ').map(str::to_owned).collect()
}

fn whole_inserts(table: &str, given: &HashMap<String, String>, role: &str) -> Vec<String> {
    be(As::Owner);
    let columns = columns(table);
    let value = |column: &String| {
        let column = column.trim_matches('"');
        given.get(column).map_or("DEFAULT", String::as_str)
    };
    let values: Vec<_> = columns.iter().map(value).collect();
    let insert = format!(
        "INSERT INTO {table} ({}) VALUES ({})",
        columns.join(", "),
        values.join(", ")
    );
    let set: Vec<_> = columns
        .iter()
        .map(|column| format!("{column} = excluded.{column}"))
        .collect();
    let key = text(&format!(
        "SELECT string_agg(quote_ident(attname), ', ') FROM pg_constraint k
         JOIN pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = ANY (k.conkey)
         WHERE k.conrelid = '{table}'::regclass AND k.contype = 'p'"
    ));
    let database_role = if ["anon", "service_role"].contains(&role) {
        role
    } else {
        "authenticated"
    };
    let may_update = text(&format!(
        "SELECT has_table_privilege('{database_role}', '{table}', 'UPDATE')::text"
    ));
    let mut statements = vec![format!("{insert} RETURNING *")];
    if may_update == "true" && !key.is_empty() {
        statements.push(format!(
            "{insert} ON CONFLICT ({key}) DO UPDATE SET {} RETURNING *",
            set.join(", ")
        ));
    }
    statements
}

fn whole_update(table: &str, set: &str) -> String {
    be(As::Owner);
    let condition = set
        .split_once(" WHERE ")
        .map_or("true", |(_, condition)| condition);
    let name = table.rsplit('.').next().unwrap_or(table);
    let same: Vec<_> = columns(table)
        .iter()
        .map(|column| format!("{column} = {name}.{column}"))
        .collect();
    format!(
        "UPDATE {table} SET {} WHERE {condition} RETURNING *",
        same.join(", ")
    )
}

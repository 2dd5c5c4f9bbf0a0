//! Turns the SQL files of a module into a list of statements for one schema.
//!
//! A module can have *parts*, each of which needs the preceding ones: `spaces`, `content` and
//! `commerce` in the module `spaces`.

use super::auth_users_copy;
use crate::installer::definition::Module;
use crate::installer::placeholders::{self, SchemaNames};
use crate::pg::catalog::quote_ident;
use crate::pg::context::with_standard_sql;
use crate::pg::query;
use crate::pg::trees::parser::{ParsedStatement, StatementKind, split};

pub struct Script {
    pub statements: Vec<ParsedStatement>,
    pub tables: Vec<String>,
    pub private_tables: Vec<String>,
    pub has_private_schema: bool,
}

impl Script {
    /// Reads the files of the first `parts` parts, and fills in `schema` for their placeholders.
    pub fn of(module: &Module, parts: usize, schema: &str) -> Script {
        Script::read(module.topics(parts), schema, schema)
    }

    /// Reads the files for a trial installation in the schema `scratch`, which will be rolled back.
    /// Placeholders such as `@type_of:users.email:citext@` get the column's type in `real_schema`.
    pub fn for_trial(module: &Module, parts: usize, scratch: &str, real_schema: &str) -> Script {
        let topics = module.topics(parts);
        let topics = topics
            .iter()
            .map(|text| auth_users_copy::redirect_to_copy(text));
        Script::read(topics.collect(), scratch, real_schema)
    }

    fn read(topics: Vec<String>, schema: &str, real_schema: &str) -> Script {
        let names = SchemaNames::of(schema);
        let statements = |text: &String| {
            let text = placeholders::fill_types(text, |table, name, default| {
                column_type(real_schema, table, name)
                    .or_else(|| (default == "citext").then(citext_or_text))
            });
            with_standard_sql(|| split(&names.fill(&text)))
        };
        let statements: Vec<_> = topics.iter().flat_map(statements).collect();

        let mut tables = Vec::new();
        let mut private_tables = Vec::new();
        for statement in &statements {
            if let StatementKind::CreateTable { table, schema } = &statement.kind {
                if quote_ident(schema) == names.private {
                    private_tables.push(table.clone())
                } else {
                    tables.push(table.clone())
                }
            }
        }

        Script {
            statements,
            tables,
            private_tables,
            has_private_schema: topics.iter().any(|text| text.contains("@private@")),
        }
    }
}

fn column_type(schema: &str, table: &str, column: &str) -> Option<String> {
    let query = "SELECT format_type(a.atttypid, a.atttypmod)
                 FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
                 WHERE n.nspname IN ($1, $1 || '_private') AND c.relname = $2::name AND a.attname = $3
                   AND a.attnum > 0 AND NOT a.attisdropped";
    query::value(query, &[schema.into(), table.into(), column.into()])
}

/// Returns the qualified type of the extension `citext`, or `text` if the database lacks that
/// extension or the current user may not use it.
fn citext_or_text() -> String {
    let query = "SELECT format('%s.citext', t.typnamespace::regnamespace)
                 FROM pg_extension e JOIN pg_type t ON (t.typnamespace, t.typname) = (e.extnamespace, e.extname)
                 WHERE e.extname = 'citext' AND has_schema_privilege(t.typnamespace, 'USAGE') AND has_type_privilege(t.oid, 'USAGE')";
    query::value(query, &[]).unwrap_or_else(|| "text".to_owned())
}

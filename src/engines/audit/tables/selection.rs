//! Resolves the names in the arguments of `audit_tables`.

use crate::attachment::table::Table;
use crate::error::{self, audit as errors};
use crate::pg::catalog::lookup;
use crate::pg::query::{self, Snapshot, Unpinned};
use pgrx::pg_sys::Oid;

pub struct TablesRequest {
    pub tables: Option<Vec<String>>,
    pub schema: Option<String>,
    pub skip: Vec<String>,
    pub exclude: Vec<String>,
    pub log: Option<Oid>,
}

/// The argument of `audit_tables` in which a table is listed: `tables` (audit it) or `skip`.
#[derive(Clone, Copy, PartialEq)]
pub enum NamedIn {
    Tables,
    Skip,
}

pub struct Selected {
    pub table: Table,
    pub named_in: Option<NamedIn>,
    pub exclude: Vec<String>,
}

pub struct Selection {
    pub schema: String,
    /// The tables listed in `tables` or `skip`, or all of the schema's tables if `tables` is NULL.
    /// Sorted by name.
    pub tables: Vec<Selected>,
    pub is_whole_schema: bool,
}

impl Selection {
    pub fn of(request: &TablesRequest) -> Selection {
        let schema = request.schema.clone().unwrap_or_else(current_schema);
        let exists = "SELECT true FROM pg_namespace WHERE nspname::text = $1";
        if !Snapshot::Latest.run(|| query::is_true(exists, &[schema.as_str().into()])) {
            error::raise(errors::unknown_schema(&schema));
        }

        let mut members = lookup::members_of(&schema, "pg_class");
        members.retain(|relation| lookup::is_table(*relation));
        let unnamed = |oid: &Oid| {
            Some(Selected {
                table: Table::of(*oid)?,
                named_in: None,
                exclude: Vec::new(),
            })
        };
        let tables = members.iter().filter_map(unnamed).collect();
        let mut selection = Selection {
            schema,
            tables,
            is_whole_schema: request.tables.is_none(),
        };

        selection.mark(
            "tables",
            NamedIn::Tables,
            request.tables.as_deref().unwrap_or_default(),
        );
        selection.mark("skip", NamedIn::Skip, &request.skip);
        selection
            .tables
            .retain(|one| request.tables.is_none() || one.named_in.is_some());
        selection
            .tables
            .sort_by(|one, other| one.table.name.relation.cmp(&other.table.name.relation));

        for item in &request.exclude {
            selection.exclude(item);
        }
        selection
    }

    fn mark(&mut self, argument: &str, named_in: NamedIn, names: &[String]) {
        for name in names {
            let Some(found) = self
                .tables
                .iter_mut()
                .find(|one| one.table.name.relation == *name)
            else {
                error::raise(errors::unknown_table(argument, name, &self.schema))
            };
            if found
                .named_in
                .replace(named_in)
                .is_some_and(|other| other != named_in)
            {
                error::raise(errors::named_and_skipped(name));
            }
        }
    }

    /// Assigns one item of the argument `exclude`, such as `users.pin`, to its table. Both names
    /// can contain dots, so each table's name is tried as a prefix. Raises an error if no column
    /// matches.
    fn exclude(&mut self, item: &str) {
        let mut failure = errors::wrong_exclusion(item);
        for one in &mut self.tables {
            let rest = item.strip_prefix(&one.table.name.relation);
            match rest.and_then(|rest| rest.strip_prefix('.')) {
                Some(column) if one.table.column(column).is_some() => {
                    return one.exclude.push(column.to_owned());
                }
                Some(column) => {
                    failure = error::undefined_column(&one.table.name.to_string(), column)
                }
                None => (),
            }
        }
        error::raise(failure)
    }
}

fn current_schema() -> String {
    let mut schema = None;
    query::for_each(Unpinned("SELECT pg_catalog.current_schema()"), &[], |row| {
        schema = row.text(1)
    });
    schema.unwrap_or_else(|| error::raise(errors::no_current_schema()))
}

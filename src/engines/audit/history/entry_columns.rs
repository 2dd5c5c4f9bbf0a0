//! Writes SQL for the facts of entry `l`, from the mappings that fill its log.

use super::names::Alias;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::log::{HAPPENED_AT, Log};
use crate::engines::audit::recording::mapping;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::ordering::set_of;
use crate::pg::catalog::{quote_ident, quote_literal};

pub const IS: &str = "OPERATOR(pg_catalog.=)";

#[derive(Clone, Copy)]
pub struct EntryColumns<'a> {
    pub log: &'a Log,
    /// The recordings whose entries are read.
    pub recordings: &'a [Recording],
}

impl<'a> EntryColumns<'a> {
    /// Returns the columns that the recordings fill from the first of these sources that each has.
    pub fn names(self, sources: &[Source]) -> Vec<&'a String> {
        let names = self
            .recordings
            .iter()
            .filter_map(|one| one.column_of(sources));
        Vec::from_iter(set_of(names))
    }

    pub fn column(self, sources: &[Source]) -> String {
        match &self.names(sources)[..] {
            [] => "NULL".to_owned(),
            [name] => of_log(name),
            names => {
                let texts = names.iter().map(|name| of_log(name) + "::pg_catalog.text");
                format!("coalesce({})", Vec::from_iter(texts).join(", "))
            }
        }
    }

    /// Returns SQL for the old and the new image.
    pub fn images(self) -> [String; 2] {
        [
            [Source::Old, Source::OldChanged],
            [Source::New, Source::NewChanged],
        ]
        .map(|sources| format!("{}::pg_catalog.jsonb", self.column(&sources)))
    }

    /// Checks whether a column of the log gets nothing of the row.
    pub fn is_clock(self, column: &str) -> bool {
        let is_call = |source: &Source| matches!(source, Source::Default(text) if mapping::CALLS.contains(&text.as_str()));
        self.recordings
            .iter()
            .all(|one| one.mapping.get(column).is_none_or(is_call))
    }

    /// Checks whether entries have the time at which they were written, beside the start of their transaction.
    pub fn has_exact_times(self) -> bool {
        self.log.has_exact_times() && self.is_clock(HAPPENED_AT)
    }

    /// Returns the log's column with the time of an entry.
    pub fn time_column(self) -> Option<&'a String> {
        let columns = self.log.columns.iter();
        let times = columns.filter(|column| column.is_time() && self.is_clock(&column.name));
        let first =
            times.min_by_key(|column| (!self.log.spec.times.contains(&column.name), column.number));
        first.map(|column| &column.name)
    }

    pub fn time(self) -> String {
        let column = self
            .time_column()
            .map_or("NULL".to_owned(), |name| of_log(name));
        format!("{column}::pg_catalog.timestamptz")
    }

    pub fn happened_at(self) -> String {
        match self.has_exact_times() {
            true => of_log(HAPPENED_AT),
            false => self.time(),
        }
    }

    /// Returns SQL for nine columns: the key, both times, actor, operation, transaction, context, table and schema.
    pub fn facts(self) -> String {
        let sources = [
            Source::User,
            Source::Operation,
            Source::Transaction,
            Source::Context,
            Source::Table,
            Source::Schema,
        ];
        let others = sources.map(|source| self.column(&[source])).join(", ");
        format!(
            "{}, {}, {}, {others}",
            self.log.key(),
            self.time(),
            self.happened_at()
        )
    }

    /// Returns SQL that is true for each entry under one of the aliases, and possibly for others.
    pub fn is_named(self, aliases: &[Alias]) -> String {
        let column = match self.names(&[Source::Table])[..] {
            [name] if self.log.kind(name) == Some(ValueFormat::Text) => of_log(name),
            _ => return "true".to_owned(),
        };
        let names = set_of(
            aliases
                .iter()
                .map(|alias| quote_literal(&alias.identity.name)),
        );
        match &Vec::from_iter(names)[..] {
            // An index returns its entries in order only for a single value.
            [name] => format!("{column} {IS} {name}"),
            names => format!("{column} {IS} ANY (ARRAY[{}])", names.join(", ")),
        }
    }
}

pub fn of_log(column: &str) -> String {
    format!("l.{}", quote_ident(column))
}

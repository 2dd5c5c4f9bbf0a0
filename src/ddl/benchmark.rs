//! Keeps a benchmark's own relations in step with its tables. Everything runs as the owner of the table with the trigger.

use super::attachment::{Attachment, Engine, latest};
use crate::pg::catalog::{quote_literal, run};
use crate::pg::ddl_command::{Action, Command, Target};
use crate::pg::keeper::as_owner;
use crate::pg::lookup::{self, Name};
use crate::pg::{call, side_table};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

const PARTS: [&str; 9] = [
    "",
    "_source",
    "_benchmark",
    "_people",
    "_blocks",
    "_groups",
    "_memory",
    "_queue",
    "_withdrawn",
];

pub fn part(benchmark: &Name, suffix: &str) -> Name {
    Name::new(
        &benchmark.schema,
        &format!("{}{suffix}", benchmark.relation),
    )
}

pub fn parts(benchmark: &Name) -> [Name; PARTS.len()] {
    PARTS.map(|suffix| part(benchmark, suffix))
}

/// Returns the benchmark's relations that belong to the table's owner. A trigger gives no right to others.
pub fn owned_parts(on: &Attachment) -> Vec<Oid> {
    let parts = parts(&on.other("schema", "name"));
    parts
        .iter()
        .filter_map(Name::find)
        .filter(|part| lookup::owner(*part) == Some(on.owner))
        .collect()
}

/// Puts everybody into the table `_queue` or `_withdrawn`.
fn report_everybody(on: &Attachment, suffix: &str) {
    let table = part(&on.other("schema", "name"), suffix);
    as_owner(on.owner, || {
        run(&format!("INSERT INTO {table} VALUES (NULL)"))
    });
}

const RENAMED_VIEW: &str = "
SELECT format('CREATE OR REPLACE VIEW %s %s AS %s', oid::regclass, 'WITH (' || array_to_string(reloptions, ', ') || ')',
              replace(pg_get_viewdef(oid), $2, $3))
FROM pg_class WHERE oid = $1 AND strpos(pg_get_viewdef(oid), $2) > 0";

/// Follows a renamed schema, which the view names in a string, and a consent table that left the benchmark's schema.
pub fn follow(before: &Attachment, now: &Attachment) {
    let [old, new] = [before, now].map(|one| one.other("schema", "name"));
    if let Some(view) = new.find().filter(|_| old != new) {
        let [old, new] = [old, new].map(|name| quote_literal(&name.to_string()));
        for statement in latest::<String>(RENAMED_VIEW, &[view.into(), old.into(), new.into()]) {
            as_owner(now.owner, || run(&statement));
        }
        // The transaction's earlier writes are noted under the old name.
        report_everybody(now, "_queue");
    }
    if before.spec["side_tables"] != now.spec["side_tables"] {
        owned_parts(now).into_iter().for_each(side_table::release);
    }
}

/// Reports the effect of renaming a label of a dimension. Blocks store the label as text, so they retire.
pub fn announce_label(on: &Attachment, command: &Command) {
    let is_dimension = "SELECT true FROM pg_attribute WHERE attrelid = $1 AND atttypid = $2";
    let name = on.other("schema", "name");
    if let (Action::RenameLabel(label), [Target::Type(enum_type)]) =
        (&command.action, &command.targets[..])
        && on.spec["holds"] == "consent"
        && !latest::<bool>(is_dimension, &[name.find().into(), (*enum_type).into()]).is_empty()
    {
        pgrx::notice!("people whom benchmark {name} published under \"{label}\" rest for 30 days");
    }
}

/// Reads the source again after its rows changed without triggers. Hides all figures if another session is refreshing.
pub fn refresh(on: &Attachment) {
    let name = on.other("schema", "name").to_string();
    let refreshed = as_owner(on.owner, || {
        call::extension_function("refresh_benchmark", &[name.into(), true.into()])
    });
    if refreshed.is_none_or(|refreshed| refreshed.value() == 0) {
        report_everybody(on, "_withdrawn");
    }
}

/// A column that the source view reads. A view keeps its column when another one takes the name.
#[derive(Clone)]
pub struct SourceColumn {
    object: (Oid, i16),
    table: Name,
    name: String,
}

const SOURCE_COLUMNS: &str = "
SELECT ARRAY[d.refobjid, d.refobjsubid::oid] FROM pg_rewrite r JOIN pg_depend d ON (d.classid, d.objid) = ('pg_rewrite'::regclass, r.oid)
WHERE r.ev_class = $1 AND d.refobjsubid > 0";

pub fn source_columns(on: &Attachment) -> Vec<SourceColumn> {
    if on.engine != Engine::Benchmark {
        return Vec::new();
    }
    let column = |found: Vec<Oid>| {
        let (table, number) = (found[0], found[1].to_u32() as i16);
        Some(SourceColumn {
            object: (table, number),
            table: Name::of(table)?,
            name: lookup::column_name(table, number)?,
        })
    };
    let view = part(&on.other("schema", "name"), "_source").find();
    latest(SOURCE_COLUMNS, &[view.into()])
        .into_iter()
        .filter_map(column)
        .collect()
}

/// Returns the partitions of the source's tables, watched or not.
pub fn source_partitions(columns: &[SourceColumn]) -> Vec<Oid> {
    let tables: HashSet<_> = columns.iter().map(|column| column.object.0).collect();
    tables.into_iter().flat_map(lookup::partitions).collect()
}

impl SourceColumn {
    /// Names the column if its name now belongs to another one.
    pub fn replaced(&self) -> Option<String> {
        let table = self.table.find_table()?;
        let present = (table, lookup::column_number(table, &self.name)?);
        (present != self.object).then(|| format!("column \"{}\" of {}", self.name, self.table))
    }
}

//! Finds what keeps an engine from working. The event triggers and `status()` both use these checks.

use super::attachment::{Attachment, Engine, latest, text};
use super::table::{Column, Table};
use super::{benchmark, names, resolver};
use crate::engines::audit::spec::Recording;
use crate::engines::counter::spec::{CounterKind, Counters};
use crate::engines::pair::spec::{CanonicalPair, MutualChoice};
use crate::engines::retention::spec::Retention;
use crate::pg::lookup::{self, Name};
use crate::pg::unpinned::{self, Write};
use crate::pg::{catalog, operators};
use pgrx::pg_sys::{self, INT2OID, INT4OID, INT8OID, NUMERICOID, Oid};
use std::collections::BTreeSet;

const EXACT: [Oid; 4] = [INT2OID, INT4OID, INT8OID, NUMERICOID];
const TIMES: [Oid; 3] = [
    pg_sys::TIMESTAMPTZOID,
    pg_sys::TIMESTAMPOID,
    pg_sys::DATEOID,
];

const PERSON_IDS: [Oid; 4] = [
    pg_sys::UUIDOID,
    pg_sys::UUIDARRAYOID,
    pg_sys::TEXTOID,
    pg_sys::VARCHAROID,
];

const HAS_PARENT: &str = "SELECT true FROM pg_inherits WHERE inhrelid = $1";
const HAS_HEIRS: &str = "SELECT true FROM pg_inherits JOIN pg_class c ON c.oid = inhparent WHERE c.oid = $1 AND relkind = 'r'";
const IS_LOG: &str = "SELECT true FROM pg_trigger WHERE tgrelid = $1 AND tgname = 'audit_append'";
const IS_PARENT: &str =
    "SELECT true FROM pg_trigger WHERE tgrelid = $1 AND tgname = 'maintain_new_parent'";
const REFERENCED: &str = "
SELECT k.confrelid FROM pg_constraint k JOIN pg_attribute a ON a.attrelid = k.conrelid AND k.conkey = ARRAY[a.attnum]
WHERE k.conrelid = $1 AND a.attname = $2::name AND k.contype = 'f' AND k.conparentid = 0";
const HAS_CHECK: &str = "
SELECT true FROM pg_constraint WHERE conrelid = $1 AND contype = 'c' AND conkey @> $2";
const MAY_INSERT: &str = "
SELECT has_any_column_privilege($2, oid, 'INSERT') AND has_schema_privilege($2, relnamespace, 'USAGE')
       AND (NOT relrowsecurity OR pg_has_role($2, relowner, 'USAGE') OR (SELECT rolbypassrls FROM pg_roles r WHERE r.oid = $2)
            OR EXISTS (SELECT FROM pg_policy WHERE polrelid = $1 AND polcmd IN ('a', '*')))
FROM pg_class WHERE oid = $1";

/// Returns the problems of one part of an attachment, as if `without_index` were dropped.
pub fn problems(part: &Attachment, without_index: Option<Oid>) -> Vec<String> {
    let mut check = Check {
        part,
        without_index,
        problems: names::missing(part),
    };
    if check.problems.is_empty() {
        check.engine();
    }
    check.problems
}

/// Returns the application's triggers that fail when this part writes.
pub fn unpinned_triggers(part: &Attachment) -> Vec<String> {
    let find = |table: Option<Name>, write| {
        table
            .and_then(|name| name.find())
            .map_or(Vec::new(), |table| unpinned::find(table, write))
    };
    let (spec, counter) = (&part.spec, &part.spec["counters"][0]);
    let figure = [text(&counter["column"]).to_owned()];
    let columns = Vec::from_iter(
        spec["columns"]
            .as_object()
            .into_iter()
            .flat_map(|columns| columns.keys().cloned()),
    );
    match part.engine {
        Engine::Counter => find(
            Name::parse(text(&counter["parent"])),
            Write::Update(&figure),
        ),
        Engine::Recording => find(Some(part.other("schema", "log")), Write::Insert),
        Engine::Choice => find(Some(part.other("schema", "matches")), Write::Insert),
        Engine::Retention if spec["summary"].is_null() && !columns.is_empty() => {
            unpinned::find(part.table, Write::Update(&columns))
        }
        Engine::Retention => [
            unpinned::find(part.table, Write::Delete),
            find(Name::parse(text(&spec["summary"])), Write::Insert),
        ]
        .concat(),
        _ => Vec::new(),
    }
}

/// Returns the reason why an exported entry of the map cannot reach its parent.
/// It refuses no migration, because `pg_restore --clean` drops foreign keys before triggers.
pub fn lost_parent(part: &Attachment) -> Option<String> {
    let key = exported_key(part, "parent")?;
    let Some(parent) = latest::<Oid>(REFERENCED, &[part.table.into(), key.as_str().into()]).pop()
    else {
        return Some(format!(
            "column \"{key}\" of {} has no foreign key",
            part.name
        ));
    };
    let name = Name::of(parent)?;
    (lookup::owner(parent)? != part.owner)
        .then(|| format!("{} and {name} have different owners", part.name))
}

/// Returns a problem if no CHECK reads the pair in a table of matches, so that other writers can add a match twice.
/// It refuses no migration, because the engine orders its own rows.
pub fn lost_order(part: &Attachment) -> Option<String> {
    if part.engine != Engine::Choice {
        return None;
    }
    let matches = part.other("schema", "matches");
    let table = matches.find()?;
    let [low, high] = ["low", "high"].map(|key| text(&part.spec[key]));
    let columns = vec![
        lookup::column_number(table, low)?,
        lookup::column_number(table, high)?,
    ];
    let [low, high] = [low, high].map(catalog::quote_ident);
    latest::<bool>(HAS_CHECK, &[table.into(), columns.into()])
        .is_empty()
        .then(|| format!("{matches} has no CHECK ({low} < {high})"))
}

/// Returns the key column of an entry of the map, if the export reads it as `holds`.
fn exported_key(part: &Attachment, holds: &str) -> Option<String> {
    let is_read = part.engine == Engine::PersonalData
        && part.spec["exported"] == true
        && part.spec["holds"] == holds;
    part.label().filter(|_| is_read)
}

/// The checks of a part whose names all resolve. A check returns `None` if another session drops an object meanwhile.
struct Check<'a> {
    part: &'a Attachment,
    without_index: Option<Oid>,
    problems: Vec<String>,
}

impl Check<'_> {
    fn engine(&mut self) -> Option<()> {
        let (part, own) = (self.part, Table::named(&self.part.name)?);
        if part.engine.is_copied() {
            let strays = lookup::partitions(own.oid)
                .into_iter()
                .filter(|partition| lookup::owner(*partition) != Some(own.owner));
            for name in strays.filter_map(Name::of) {
                self.same_owner(&Table::named(&name)?);
            }
        }
        if matches!(part.engine, Engine::Counter | Engine::Choice | Engine::Log)
            && own.has(HAS_HEIRS)
        {
            self.problems
                .push(format!("another table inherits from {}", own.name));
        }
        if matches!(
            part.engine,
            Engine::Counter | Engine::Choice | Engine::Log | Engine::Recording
        ) && own.has(HAS_PARENT)
        {
            self.problems.push(format!(
                "{} is part of another table, whose statements do not fire its triggers",
                own.name
            ));
        }
        match part.engine {
            Engine::Counter => self.counter(&own, part.typed()?),
            Engine::Recording => self.recording(&own, part.typed()?),
            Engine::Pair => self.pair(&own, part.typed()?),
            Engine::Choice => self.choice(&own, part.typed()?),
            Engine::Retention => self.retention(&own, part.typed()?),
            Engine::Benchmark => self.benchmark(&own),
            Engine::PersonalData => {
                self.typed(&own.column(&exported_key(part, "person")?)?, &PERSON_IDS);
                Some(())
            }
            _ => Some(()),
        }
    }

    fn counter(&mut self, child: &Table, spec: Counters) -> Option<()> {
        let counter = spec.counters.first()?;
        let parent = Table::named(&Name::parse(&counter.parent)?)?;
        self.same_owner(&parent);
        if !parent.has(IS_PARENT) {
            self.problems
                .push(format!("{} lacks the counter's trigger", parent.name));
        }
        for (reference, key) in &counter.key {
            self.comparable(&parent.column(key)?, &child.column(reference)?);
        }
        self.unique(&parent, counter.key.iter().map(|(_, key)| key));
        let figure = parent.column(&counter.column)?;
        if counter.kind == CounterKind::Average {
            self.typed(
                &figure,
                &[&EXACT[..], &[pg_sys::FLOAT4OID, pg_sys::FLOAT8OID]].concat(),
            );
            if figure.not_null && !figure.has_default {
                self.problems
                    .push(format!("{} is NOT NULL and has no default", figure.title));
            }
        } else {
            self.typed(&figure, &EXACT);
        }
        self.typed(&child.column(counter.value.as_ref()?)?, &EXACT);
        Some(())
    }

    fn recording(&mut self, table: &Table, spec: Recording) -> Option<()> {
        let log = Table::named(&self.part.other("schema", "log"))?;
        self.writable(&log);
        if !log.has(IS_LOG) {
            self.problems
                .push(format!("{} is not an audit log", log.name));
        }
        for (column, source) in &spec.mapping {
            if let Some(source) = source.strip_prefix("row.") {
                let (source, column) = (table.column(source)?, log.column(column)?);
                let is_cast = "SELECT true FROM pg_cast WHERE (castsource, casttarget) = ($1, $2)
                    UNION ALL SELECT true FROM pg_type WHERE oid IN ($1, $2) AND (typcategory IN ('S', 'A') OR typname LIKE 'json%')";
                if source.base_type != column.base_type
                    && latest::<bool>(is_cast, &[source.base_type.into(), column.base_type.into()])
                        .is_empty()
                {
                    self.comparable(&source, &column);
                }
            }
        }
        Some(())
    }

    fn pair(&mut self, table: &Table, spec: CanonicalPair) -> Option<()> {
        self.ordered_alike(&table.column(&spec.low)?, &table.column(&spec.high)?);
        Some(())
    }

    fn choice(&mut self, choices: &Table, spec: MutualChoice) -> Option<()> {
        let matches = Table::named(&self.part.other("schema", "matches"))?;
        if !catalog::has_privileges_of(choices.owner, matches.owner) {
            self.same_owner(&matches);
        }
        self.typed(&choices.column(&spec.choice)?, &[pg_sys::BOOLOID]);
        self.ordered_alike(
            &choices.column(&spec.chooser)?,
            &choices.column(&spec.target)?,
        );
        for (here, there) in spec.choice_key().zip(spec.match_key()) {
            let here = choices.column(here)?;
            self.ordered_alike(&here, &matches.column(there)?);
            if !here.not_null {
                self.problems.push(format!("{} may be NULL", here.title));
            }
        }
        self.unique(choices, spec.choice_key());
        self.unique(&matches, spec.match_key());
        self.filled(&matches, spec.match_key());
        Some(())
    }

    fn retention(&mut self, table: &Table, spec: Retention) -> Option<()> {
        self.typed(&table.column(&spec.age_column)?, &TIMES);
        let log = Table::named(&self.part.other("log_schema", "log"))?;
        let logged = [
            "run_id",
            "table_name",
            "policy",
            "cutoff",
            "rows",
            "failure",
        ]
        .map(String::from);
        self.writable(&log);
        self.filled(&log, logged.iter());
        if let Some(summary) = &spec.summary {
            let summary = Table::named(&Name::parse(summary)?)?;
            self.writable(&summary);
            self.filled(&summary, spec.columns.keys());
            let is_key = |sql: &String| {
                resolver::parse(self.part, || sql.clone())
                    .is_ok_and(|found| found.aggregate.is_none())
            };
            let key = Vec::from_iter(
                spec.columns
                    .iter()
                    .filter(|(_, sql)| is_key(sql))
                    .map(|(column, _)| column),
            );
            self.unique(&summary, key);
            return Some(());
        }
        for (name, sql) in &spec.columns {
            let column = table.column(name)?;
            if spec.action != "null" {
                let cast = resolver::parse(self.part, || {
                    format!("CAST(({sql}) AS {})", column.type_name)
                });
                self.problems
                    .extend(cast.err().map(|reason| {
                        format!("{} cannot be set to {sql}: {reason}", column.title)
                    }));
            } else if column.not_null {
                self.problems.push(format!("{} is NOT NULL", column.title));
            }
        }
        Some(())
    }

    fn benchmark(&mut self, table: &Table) -> Option<()> {
        for name in benchmark::parts(&self.part.other("schema", "name"))
            .iter()
            .skip(1)
        {
            self.same_owner(&Table::named(name)?);
        }
        let spec = &self.part.spec;
        if spec["holds"] == "consent" {
            let (column, category) = (
                table.column(spec["category_column"].as_str().unwrap_or("category"))?,
                text(&spec["category"]),
            );
            let has_label = "SELECT bool_or(enumlabel = $2) FROM pg_enum WHERE enumtypid = $1";
            if latest::<bool>(has_label, &[column.base_type.into(), category.into()]) == [false] {
                self.problems
                    .push(format!("{} has no label \"{category}\"", column.title));
            }
        }
        Some(())
    }

    fn same_owner(&mut self, other: &Table) {
        if other.owner != self.part.owner {
            self.problems.push(format!(
                "{} and {} have different owners",
                self.part.name, other.name
            ));
        }
    }

    fn writable(&mut self, other: &Table) {
        if latest::<bool>(MAY_INSERT, &[other.oid.into(), self.part.owner.into()]) == [false] {
            self.problems.push(format!(
                "the owner of {} may not write {}",
                self.part.name, other.name
            ));
        }
    }

    fn typed(&mut self, column: &Column, types: &[Oid]) {
        if !types.contains(&column.base_type) {
            self.problems.push(format!(
                "{} has the unsupported type {}",
                column.title, column.type_name
            ));
        }
    }

    fn comparable(&mut self, a: &Column, b: &Column) {
        if operators::equal(a.base_type, b.base_type).is_none() {
            self.problems.push(format!(
                "{} has type {}, and {} has type {}",
                a.title, a.type_name, b.title, b.type_name
            ));
        }
    }

    fn ordered_alike(&mut self, a: &Column, b: &Column) {
        self.comparable(a, b);
        if a.collation != b.collation {
            self.problems.push(format!(
                "{} and {} have different collations",
                a.title, b.title
            ));
        }
    }

    fn unique<'c>(&mut self, table: &Table, columns: impl IntoIterator<Item = &'c String>) {
        let key = BTreeSet::from_iter(columns.into_iter().cloned());
        if !table.unique_keys(self.without_index).contains(&key) {
            self.problems.push(format!(
                "({}) is not a unique key of {}",
                Vec::from_iter(key).join(", "),
                table.name
            ));
        }
    }

    /// Checks that the engine can insert a row with these columns alone.
    fn filled<'c>(&mut self, table: &Table, columns: impl Iterator<Item = &'c String>) {
        let columns = Vec::from_iter(columns);
        for name in columns
            .iter()
            .filter(|name| lookup::column_number(table.oid, name).is_none())
        {
            self.problems.push(format!(
                "column \"{name}\" of {} does not exist",
                table.name
            ));
        }
        for name in table
            .required_columns()
            .iter()
            .filter(|name| !columns.contains(name))
        {
            self.problems.push(format!(
                "column \"{name}\" of {} is NOT NULL and has no default",
                table.name
            ));
        }
    }
}

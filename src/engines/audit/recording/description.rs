//! Describes what the entries of a recorded table hold, and seals a note when two descriptions differ.

use super::gap;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::ENTRY_SETTINGS;
use crate::engines::audit::log::note::{ColumnChange, GapCause, NoteEvent};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Mapping, Recording, key_columns};
use crate::pg::catalog::defaults;
use crate::pg::catalog::types::{self, PgType};
use crate::pg::catalog::{self, Column, column_value, lookup};
use crate::pg::context::with_settings;
use crate::pg::query::Snapshot;
use pgrx::pg_sys::{self, Oid};
use std::collections::{BTreeMap, BTreeSet};

pub struct TableDescription {
    /// The recorded columns.
    columns: Vec<Column>,
    /// The labels and fields of the types within each column, by its number.
    nested: BTreeSet<(i16, types::NestedFact)>,
    /// The numbers of all columns, the excluded ones too.
    numbers: Vec<i16>,
    /// The numbers and names of the columns by which entries name their rows.
    pub key: Vec<(i16, String)>,
    /// It names a copied column by its number, and lacks the defaults that the recording has taken over.
    mapping: Mapping,
    changes_only: bool,
    /// The parents and children by INHERITS. A statement that names one of them passes the table's triggers by.
    relatives: Vec<Oid>,
}

/// Runs `work`, which changes the argument of a table's recording, and seals a note of what that changes in its entries.
pub fn with_change_notes(table: Oid, work: impl FnOnce()) {
    let read = || store::read::<Recording>(table);
    let before = read().map(|recording| TableDescription::of(table, &recording));
    gap::quietly(work);
    if let (Some(before), Some(recording)) = (before, read()) {
        TableDescription::of(table, &recording).write_notes(table, &recording, &before, &[]);
    }
}

impl TableDescription {
    pub fn of(table: Oid, recording: &Recording) -> TableDescription {
        // The lock keeps a migration away.
        let _open = catalog::open(table);
        let numbered = |(field, source): (&String, &Source)| match source {
            Source::Default(_) => None,
            Source::Row(name) => {
                let number = lookup::column_number(table, name).unwrap_or_default();
                Some((field.clone(), Source::Row(number.to_string())))
            }
            _ => Some((field.clone(), source.clone())),
        };
        let all = catalog::columns::all(table);
        let facts = |column: &Column| {
            let number = column.number;
            let facts = types::nested_facts(column.type_oid, |field| field.name.clone());
            facts.into_iter().map(move |fact| (number, fact))
        };
        Snapshot::Latest.run(|| TableDescription {
            columns: recording.image_columns(table),
            nested: all.iter().flat_map(facts).collect(),
            numbers: all.iter().map(|column| column.number).collect(),
            key: key_columns(table)
                .into_iter()
                .filter_map(|name| Some((lookup::column_number(table, &name)?, name)))
                .collect(),
            mapping: recording.mapping.iter().filter_map(numbered).collect(),
            changes_only: recording.changes_only,
            relatives: lookup::inheritance_relatives(table),
        })
    }

    /// Seals how this description differs from an earlier one. A statement has computed the columns `rewritten` anew.
    pub fn write_notes(
        &self,
        table: Oid,
        recording: &Recording,
        before: &Self,
        rewritten: &[String],
    ) {
        let target = Table::existing(table);
        // This note comes first, so that it names the columns as the entries before it do.
        if !before.key.is_empty() && !self.has_key_of(before, rewritten) {
            let mut table = gap::identity(&target);
            table.key = before.key.iter().map(|(_, name)| name.clone()).collect();
            let event = NoteEvent::KeyEnded {
                is_rewritten: table.key.iter().any(|name| rewritten.contains(name)),
                changes_only: before.changes_only,
                table,
            };
            gap::write_note(&target, recording, event, "the primary key was changed");
        }
        if self.changes_only != before.changes_only {
            let event = NoteEvent::RecordSwitched {
                table: gap::identity(&target),
                changes_only: self.changes_only,
            };
            gap::write_note(&target, recording, event, "the option record was set");
        }
        let gaps = self.gaps(before, rewritten);
        let column_changes = self.column_changes(before);
        let cause = gaps.first().map(|(cause, _)| *cause);
        let columns = (!column_changes.is_empty()).then(|| ColumnChange {
            before: before.names(),
            after: self.names(),
            fills: self.fills(table, before),
        });
        let converted: Vec<_> = self.conversions(before, rewritten).into_keys().collect();
        let is_key = |number| {
            self.key
                .iter()
                .chain(&before.key)
                .any(|(own, _)| own == number)
        };
        let converted = if converted.len() == gaps.len() && !converted.iter().any(is_key) {
            lookup::column_names(table, &converted)
        } else {
            Vec::new()
        };
        let details = gaps
            .into_iter()
            .map(|(_, detail)| detail)
            .chain(column_changes);
        let detail = details.collect::<Vec<_>>().join(", ");
        if !detail.is_empty() {
            let event = NoteEvent::Gap {
                table: gap::identity(&target),
                cause: cause.unwrap_or(GapCause::ColumnsChanged),
                detail: detail.clone(),
                columns,
                converted,
                privacy: None,
            };
            gap::write_note(&target, recording, event, &detail);
        }
    }

    /// Checks whether each row has kept its key, under whichever names.
    pub fn has_key_of(&self, before: &Self, rewritten: &[String]) -> bool {
        let [now, former] = [self, before].map(|one| one.key.iter().map(|(number, _)| number));
        now.eq(former) && !self.key.iter().any(|(_, name)| rewritten.contains(name))
    }

    fn column(&self, number: i16) -> Option<&Column> {
        self.columns.iter().find(|column| column.number == number)
    }

    pub fn names(&self) -> Vec<(i16, String)> {
        let named = |column: &Column| (column.number, column.name.clone());
        self.columns.iter().map(named).collect()
    }

    /// Returns the changes after which earlier entries no longer lead to the rows.
    fn gaps(&self, before: &Self, rewritten: &[String]) -> Vec<(GapCause, String)> {
        let mut gaps = Vec::new();
        if self.mapping != before.mapping {
            gaps.push((
                GapCause::MappingChanged,
                "the mapping was changed".to_owned(),
            ));
        }
        let conversions = self.conversions(before, rewritten).into_values();
        gaps.extend(conversions.map(|detail| (GapCause::ValuesRewritten, detail)));
        if self.relatives != before.relatives {
            let detail = "the table's inheritance was changed";
            gaps.push((GapCause::InheritanceChanged, detail.to_owned()));
        }
        gaps
    }

    /// Says for the number of each converted column what happened to its values.
    fn conversions(&self, before: &Self, rewritten: &[String]) -> BTreeMap<i16, String> {
        let mut conversions = BTreeMap::new();
        for former in &before.columns {
            let name = &former.name;
            let Some(now) = self.column(former.number) else {
                continue;
            };
            if keeps_labels(former, now) && !rewritten.contains(name) {
                continue;
            }
            let mut lost = before.nested.difference(&self.nested);
            let detail = if rewritten.contains(name) || !keeps_values(former, now) {
                format!("the values of column {name} were converted")
            } else if lost.any(|(number, _)| *number == former.number) {
                format!("a label or field within column {name} was changed")
            } else {
                continue;
            };
            conversions.insert(now.number, detail);
        }
        conversions
    }

    /// Says which columns have another name, have left the entries, or have joined them.
    fn column_changes(&self, before: &Self) -> Vec<String> {
        let of_former = |Column { name, number, .. }: &Column| match self.column(*number) {
            None if self.numbers.contains(number) => Some(format!("column {name} was excluded")),
            None => Some(format!("column {name} was dropped")),
            Some(now) if now.name == *name => None,
            Some(now) => Some(format!("column {name} was renamed to {}", now.name)),
        };
        let added = self.columns.iter();
        let added = added.filter(|column| before.column(column.number).is_none());
        let former = before.columns.iter().filter_map(of_former);
        former
            .chain(added.map(|column| format!("column {} was added", column.name)))
            .collect()
    }

    fn fills(&self, table: Oid, before: &Self) -> BTreeMap<String, String> {
        let fill = |column: &Column| {
            let value = defaults::added_json(table, &column.name)?;
            Some((column.name.clone(), value))
        };
        let added = self.columns.iter();
        let added = added.filter(|column| !before.numbers.contains(&column.number));
        with_settings(&ENTRY_SETTINGS, || {
            added.filter_map(fill).collect::<BTreeMap<_, _>>()
        })
    }
}

/// Checks whether each value has the same image in its new type, as in another integer type or a longer string.
fn keeps_values(former: &Column, now: &Column) -> bool {
    let [(from, from_limit), (to, to_limit)] =
        [former, now].map(|column| column_value::base_type(column.type_oid, column.type_mod));
    let are_among = |types: &[Oid]| types.contains(&from) && types.contains(&to);
    let is_longer = to_limit < 0 || (0..=to_limit).contains(&from_limit);
    // The modifier of a numeric has the precision in its upper half, and the scale in its lower.
    let scale = |limit: i32| (limit - pg_sys::VARHDRSZ as i32) & 0xffff;
    let has_scale = |former: i32| to_limit < 0 || scale(to_limit) == former;
    let integers = [pg_sys::INT2OID, pg_sys::INT4OID, pg_sys::INT8OID];
    match from {
        _ if (from, from_limit) == (to, to_limit) => true,
        _ if integers.contains(&from) => {
            integers.contains(&to) || to == pg_sys::NUMERICOID && has_scale(0)
        }
        pg_sys::NUMERICOID | pg_sys::NUMERICARRAYOID => {
            from == to && is_longer && has_scale(scale(from_limit))
        }
        pg_sys::TIMESTAMPOID | pg_sys::TIMESTAMPTZOID | pg_sys::TIMEOID => {
            from == to && (is_longer || to_limit == pg_sys::MAX_TIMESTAMP_PRECISION as i32)
        }
        _ => {
            are_among(&[pg_sys::JSONOID, pg_sys::JSONBOID])
                || are_among(&[
                    pg_sys::INT2ARRAYOID,
                    pg_sys::INT4ARRAYOID,
                    pg_sys::INT8ARRAYOID,
                ])
                || are_among(&[pg_sys::TEXTOID, pg_sys::VARCHAROID]) && is_longer
                || are_among(&[pg_sys::TEXTARRAYOID, pg_sys::VARCHARARRAYOID]) && is_longer
        }
    }
}

/// Checks whether a cast keeps each row's label: between two enums as in Prisma, or between an enum and a string as in Drizzle.
fn keeps_labels(former: &Column, now: &Column) -> bool {
    let [(from, _), (to, limit)] =
        [former, now].map(|column| column_value::base_type(column.type_oid, column.type_mod));
    let types = match [from, to].map(|oid| PgType::of(oid).element) {
        [Some(from), Some(to)] => [from, to],
        _ => [from, to],
    };
    let is_enum = |oid: &Oid| PgType::of(*oid).kind == pg_sys::TYPTYPE_ENUM;
    let is_label = |oid| is_enum(oid) || [pg_sys::TEXTOID, pg_sys::VARCHAROID].contains(oid);
    let may_cut = (0..(pg_sys::NAMEDATALEN as i32 + pg_sys::VARHDRSZ as i32)).contains(&limit);
    from != to && types.iter().any(is_enum) && types.iter().all(is_label) && !may_cut
}

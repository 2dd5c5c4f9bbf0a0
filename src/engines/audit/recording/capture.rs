//! Records a statement's changes to a table in an audit log. One INSERT, run as the table's owner, writes an entry
//! for each changed row.

use super::entry_sql::{Entries, arguments};
use super::images::{ImageColumn, LARGE, Variant};
use super::mapping;
use super::operation::Operation;
use super::unfit_json::{self, Probe};
use crate::attachment::argument;
use crate::engines::audit::log::append::DirectEntry;
use crate::engines::audit::log::note::{Event, Identity};
use crate::engines::audit::log::personal::{Erasable, ValueFormat};
use crate::engines::audit::log::{DATE_SETTINGS, Log, TEXT_SETTINGS, key_sequence, seal};
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Recording;
use crate::error;
use crate::pg::catalog::trigger_cache::{Registry, Remembered};
use crate::pg::catalog::{self, Required};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role, with_settings};
use crate::pg::removal;
use crate::pg::rows::row::Stored;
use crate::pg::rows::transition_tables::{count_rows, with_one_row, with_transition_tables};
use crate::pg::statement::Statement;
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::cell::RefCell;
use std::ffi::CStr;
use std::rc::Rc;

/// Above this number of transition rows (old plus new), one entry covers up to 10,000 rows if the log allows it.
const MANY: i64 = 100_000;
/// The bytes of images from which such an entry covers fewer rows.
const BULK_BYTES: i64 = 16_000_000;

struct Recorder {
    table: Oid,
    owner: Oid,
    log: Oid,
    settings: Vec<(&'static CStr, &'static str)>,
    insert: Statement,
    insert_one: Statement,
    direct: Option<DirectEntry>,
    /// The recorded columns.
    columns: Vec<Stored>,
    entries: Entries,
    probes: Vec<Probe>,
    /// The erasable parts of this table's entries. Overrides the log's own list.
    erasable: Rc<Erasable>,
}

impl Remembered for Recorder {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table || table == self.log
    }
}

thread_local! {
    static RECORDERS: &'static Registry<Recorder> = Registry::leak();
    /// The log that a recorder is currently writing to, and that recorder's `erasable` list.
    static WRITING: RefCell<Option<(Oid, Rc<Erasable>)>> = const { RefCell::new(None) };
}

/// Returns the `erasable` list of the recorder that is currently writing to this log, if there is one.
pub fn erasable_of(log: Oid) -> Option<Rc<Erasable>> {
    WRITING.with_borrow(|writing| {
        let (table, erasable) = writing.as_ref()?;
        (*table == log).then(|| erasable.clone())
    })
}

/// Writes the entries of the statement that fired the trigger.
pub fn record(trigger: &PgTrigger, table: &PgRelation, operation: Operation) {
    let rows = count_rows(trigger);
    if rows == 0 && operation != Operation::Truncate {
        return;
    }
    let recorder = RECORDERS.with(|recorders| {
        recorders.get(trigger.trigger().tgoid, || {
            Recorder::new(trigger, table, operation)
        })
    });
    let before = WRITING.replace(Some((recorder.log, recorder.erasable.clone())));
    struct Restore(Option<(Oid, Rc<Erasable>)>);
    impl Drop for Restore {
        fn drop(&mut self) {
            WRITING.set(self.0.take());
        }
    }
    let _restore = Restore(before);
    let write = || {
        as_role(recorder.owner, || {
            with_settings(&recorder.settings, || {
                recorder.write(trigger, operation, rows)
            })
        })
    };
    if operation != Operation::Truncate {
        return write();
    }
    // The entry of a TRUNCATE names no row, which the log's constraints may refuse.
    match attempt(write) {
        Ok(()) => (),
        Err(failure) if is_about_values(&failure) => {
            seal::note_of(
                recorder.owner,
                &Log::open(recorder.log),
                Event::TableTruncated {
                    table: Identity::of(table),
                },
            );
        }
        Err(failure) => failure.rethrow(),
    }
}

impl Recorder {
    fn write(&self, trigger: &PgTrigger, operation: Operation, rows: i64) {
        let probes = self.probes.iter().filter(|_| rows > 0);
        let unfit = Vec::from_iter(probes.flat_map(|probe| probe.unfit(trigger, rows)));
        let variant = Variant {
            is_one_small: false,
            // Rows that a policy deletes by a cascade are removed, too.
            is_removal: removal::table().is_some_and(|table| {
                operation == Operation::Delete
                    || operation == Operation::Update && table == self.table
            }),
            has_unfit_json: !unfit.is_empty(),
        };
        let is_usual = variant == Variant::default();
        if is_usual && rows == images_of_row(operation) && self.write_one(trigger) {
            return;
        }
        with_transition_tables(trigger, |client| {
            let arguments = arguments(
                self.entries.has_other_actors(),
                variant.has_unfit_json.then_some(unfit),
            );
            // The planner expects far too many rows from the join of both transition tables, and would compile it.
            with_settings(&[(c"jit", "off"), SAFE_SEARCH_PATH], || {
                if rows > MANY && self.entries.can_combine() {
                    let mut largest: i64 = 0;
                    Statement::new(self.entries.largest_image(), &[])
                        .each(client, &[], |row| largest = row.value(1));
                    let portion = (BULK_BYTES / largest.max(1)).clamp(1, 10_000);
                    Statement::like(&self.entries.insert_combined(variant, portion), &arguments)
                        .execute(client, &arguments);
                } else if is_usual && rows > 0 {
                    self.insert.each_sized(client, rows, &arguments, |_| ());
                } else {
                    Statement::like(&self.entries.insert(variant), &arguments)
                        .execute(client, &arguments);
                }
            });
        });
    }

    /// Records a single row, with an INSERT that starts faster. Returns false if the row has a large value.
    fn write_one(&self, trigger: &PgTrigger) -> bool {
        with_one_row(trigger, &self.columns, |mut row| {
            let is_small = row.largest <= LARGE;
            if is_small && !(row.is_unchanged)() {
                let shared = arguments(self.entries.has_other_actors(), None);
                row.values.splice(..0, shared);
                let direct = self.direct.as_ref();
                if !direct.is_some_and(|entry| entry.write(&self.erasable, &row.values)) {
                    with_settings(&[SAFE_SEARCH_PATH], || {
                        Spi::connect_mut(|client| self.insert_one.execute(client, &row.values))
                    });
                }
            }
            is_small
        })
    }

    fn new(trigger: &PgTrigger, table: &PgRelation, operation: Operation) -> Recorder {
        let name = catalog::qualified_name(table);
        let texts = trigger.extra_args().unwrap_or_default();
        let recording: Recording = argument::read("audit_record", &name, &texts);
        // The column may have been renamed, and its values would be sealed under the new name.
        if let Some(missing) = recording
            .exclude
            .iter()
            .find(|column| operation != Operation::Truncate && !catalog::has_column(table, column))
        {
            error::raise(error::audit::missing_excluded(&name, missing));
        }
        let log = super::log_of(table, &recording)
            .unwrap_or_else(|| error::raise(error::audit::not_a_log(&recording.log)));
        let log = Log::open(log);
        key_sequence::advance_unused(&log);
        let people = People::of(table, &recording, &log);
        let entries = Entries::new(table, &recording, &people.owners, &log, operation);
        let stored = |column: &ImageColumn| catalog::stored(&catalog::column(table, &column.name));
        let columns = Vec::from_iter(entries.columns.iter().map(stored));
        let shared = arguments(false, None).map(|argument| argument.oid());
        let of_row = (0..images_of_row(operation))
            .flat_map(|_| columns.iter().map(|column| column.type_oid));
        let with_row = Vec::from_iter(shared.into_iter().chain(of_row));
        let insert_one = entries.insert(Variant {
            is_one_small: true,
            ..Variant::default()
        });
        Recorder {
            table: table.oid(),
            owner: catalog::owner(table),
            log: log.table,
            settings: settings(table),
            insert: Statement::new(entries.insert(Variant::default()), &shared),
            insert_one: Statement::new(insert_one.clone(), &with_row),
            direct: DirectEntry::new(&log, insert_one, &with_row),
            columns,
            probes: unfit_json::probes(&entries),
            entries,
            erasable: erasable(&recording, &people, &log).into(),
        }
    }
}

/// Returns the number of transition rows that one changed row has.
fn images_of_row(operation: Operation) -> i64 {
    1 + i64::from(operation == Operation::Update)
}

/// Returns the settings that make a row convert to the same jsonb in every session. Each setting slows every
/// statement, so a table with only common column types skips `TEXT_SETTINGS`. It needs the safe search path only for SQL.
fn settings(table: &PgRelation) -> Vec<(&'static CStr, &'static str)> {
    let uncommon = "SELECT true FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped AND atttypid <> ALL (
        '{bool, int2, int4, int8, numeric, text, text[], varchar, uuid, uuid[], jsonb, date, timestamptz}'::regtype[])";
    match catalog::values::<bool>(uncommon, &[table.oid().into()])[..] {
        [] => DATE_SETTINGS.to_vec(),
        _ => [&DATE_SETTINGS[..], &TEXT_SETTINGS, &[SAFE_SEARCH_PATH]].concat(),
    }
}

/// The recorded columns that refer to people.
#[derive(Default)]
struct People {
    /// The columns that identify the people to whom the row belongs.
    owners: Vec<String>,
    others: Vec<String>,
}

impl People {
    fn of(table: &PgRelation, recording: &Recording, log: &Log) -> People {
        let mut people = People::default();
        if log.spec.erasable.is_empty() {
            return people;
        }
        let columns = catalog::rows(PEOPLE, &[table.oid().into()], |row| {
            Ok((row.required::<String>(1)?, row.get::<bool>(2)?))
        });
        for (column, owns) in columns {
            match owns {
                _ if recording.excludes(&column) => {}
                Some(true) => people.owners.push(column),
                _ => people.others.push(column),
            }
        }
        people
    }
}

/// Finds the columns of table $1 that refer to `auth.users` through a path of foreign keys. The second result is true if
/// the row belongs to that person: every foreign key on the path cascades deletes or is its table's primary key.
const PEOPLE: &str = "
WITH RECURSIVE people (relation, attribute, owns) AS (
    SELECT a.attrelid, a.attnum, true
    FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname = 'auth' AND c.relname = 'users' AND a.attname = 'id'
    UNION
    SELECT f.conrelid, f.conkey[place], p.owns AND (f.confdeltype = 'c' OR f.conkey = k.conkey)
    FROM people p JOIN pg_constraint f ON f.contype = 'f' AND f.confrelid = p.relation
    CROSS JOIN LATERAL generate_subscripts(f.confkey, 1) place
    LEFT JOIN pg_constraint k ON k.conrelid = f.conrelid AND k.contype = 'p'
    WHERE f.confkey[place] = p.attribute)
SELECT a.attname::text, bool_or(p.owns) FROM people p
JOIN pg_attribute a ON a.attrelid = p.relation AND a.attnum = p.attribute
WHERE p.relation = $1 GROUP BY a.attname ORDER BY a.attname";

fn erasable(recording: &Recording, people: &People, log: &Log) -> Erasable {
    let mut erasable = Erasable {
        personal: personal(recording, people, log),
        ..Erasable::default()
    };
    if !recording.erasable {
        return erasable;
    }
    for field in mapping::fields(log) {
        let Some(source) = recording.mapping.get(&field.name) else {
            continue;
        };
        let is_value = source.is_image() || source.column().is_some();
        if source.is_key() {
            erasable.record_keys.push(field.name);
        } else if is_value && field.is_nullable && !log.spec.chain_by.contains(&field.name) {
            erasable.record_values.push(field.name);
        }
    }
    erasable
}

/// Returns the log columns and jsonb keys (`column.key`) that hold personal data in this table's entries.
/// If a row belongs to a person, its whole jsonb image is personal. Otherwise only the people's ids in it are.
fn personal(recording: &Recording, people: &People, log: &Log) -> Vec<String> {
    let is_image = |column: &&String| {
        let source = recording.mapping.get(*column);
        source.is_some_and(Source::is_image)
    };
    let erasable = &log.spec.erasable;
    let mut personal: Vec<String> = erasable
        .iter()
        .filter(|column| !is_image(column))
        .cloned()
        .collect();
    // An actor that is no uuid names a person only at the start of the list.
    let actor = recording
        .column_of(&[Source::User])
        .filter(|actor| log.kind(actor) != Some(ValueFormat::Uuid));
    if let Some(place) = personal.iter().position(|column| Some(column) == actor) {
        personal.rotate_left(place);
    }
    for image in erasable.iter().filter(is_image) {
        personal.extend(people.owners.iter().map(|key| format!("{image}.{key}")));
        personal.extend((!people.owners.is_empty()).then(|| image.clone()));
        personal.extend(people.others.iter().map(|key| format!("{image}.{key}")));
    }
    personal
}

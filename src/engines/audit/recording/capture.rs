//! Writes a statement's changes to an audit log. As the audited table's owner, it adds an entry (a
//! row of the log) for each changed row.
//!
//! An entry contains images: the row's audited columns as `jsonb`, before and after the change. A
//! bulk entry has arrays with the images of many rows. Values that are marked as erasable when the
//! entry is written can later be removed without breaking the log's hash chain.

use super::entry_sql::{EntrySql, InsertVariant, ROWS, arguments};
use super::person_columns::PersonColumns;
use super::row_inputs::RowInputs;
use crate::attachment::argument;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::insert_columns::{self, InsertColumn};
use crate::engines::audit::log::note::{NoteEvent, TableIdentity};
use crate::engines::audit::log::personal::{ErasableColumns, ValueFormat};
use crate::engines::audit::log::sealing::append::DirectEntry;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::setup::key_sequence;
use crate::engines::audit::log::{DATE_SETTINGS, ENTRY_SETTINGS, Log};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Recording, key_columns};
use crate::error;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, columns};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::last_value::{self, FeatureWrite};
use crate::pg::query::{self, Statement};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::rows::argument_rows::with_argument_rows;
use crate::pg::rows::transition_tables::count_rows;
use crate::pg::rows::typed_datum;
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use crate::pg::{OpenRelation, claims, retention_write};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::cell::{OnceCell, RefCell};
use std::ffi::CStr;
use std::mem::DropGuard;
use std::ops::ControlFlow;
use std::rc::Rc;

/// A statement with more transition rows (old plus new) writes bulk entries, subject to
/// [`EntrySql::allows_bulk_entries`].
const BULK_THRESHOLD: i64 = 100_000;
/// The target size of the text of a bulk entry's images. An entry covers 10,000 rows, or fewer if that
/// many copies of the statement's largest image would exceed this size.
const BULK_BYTES: usize = 16_000_000;

/// The statements and settings that one audit trigger needs, cached per backend.
struct Recorder {
    table: Oid,
    owner: Oid,
    log: Oid,
    settings: Vec<(&'static CStr, &'static str)>,
    /// The INSERT for several rows, which few connections need.
    insert: OnceCell<Statement>,
    insert_one: Statement,
    direct: Option<DirectEntry>,
    inputs: RowInputs,
    has_non_uuid_actors: bool,
    /// The values to mark as erasable in this table's entries. It overrides the list that was
    /// passed to `create_audit_log`, because each table references people in different columns.
    erasable: Rc<ErasableColumns>,
}

impl Cacheable for Recorder {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table || table == self.log
    }
}

/// The columns of a log, which the triggers of all its audited tables share.
struct LogFields {
    log: Oid,
    all: Vec<InsertColumn>,
}

impl Cacheable for LogFields {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.log
    }
}

backend_state! {
    static FIELDS: &'static TriggerCache<LogFields> = TriggerCache::leak();
    static RECORDERS: &'static TriggerCache<Recorder> = TriggerCache::leak();
    /// While [`record`] inserts entries: the log, and the values to mark as erasable. This passes
    /// them to the log's own trigger `audit_append`, which does not know the audited table.
    static WRITING: RefCell<Option<(Oid, Rc<ErasableColumns>)>> = const { RefCell::new(None) };
}

/// Returns the values to mark as erasable, if an audit trigger is currently inserting into `log`.
/// Returns `None` for an application's own INSERT into the log.
pub fn erasable_of(log: Oid) -> Option<Rc<ErasableColumns>> {
    WRITING.with_borrow(|writing| {
        let (table, erasable) = writing.as_ref()?;
        (*table == log).then(|| erasable.clone())
    })
}

/// Writes the entries of the statement that fired the trigger.
pub fn record(trigger: &PgTrigger, table: &OpenRelation, operation: Operation) {
    let rows = count_rows(trigger);
    if rows == 0 && operation != Operation::Truncate {
        return;
    }

    let recorder = RECORDERS.with(|recorders| {
        recorders.get(trigger.trigger().tgoid, || {
            Recorder::new(trigger, table, operation)
        })
    });

    let user = claims::user();
    if user.is_none() && recorder.inputs.entry_sql.has_actors() && claims::are_malformed() {
        let table = catalog::qualified_name(table);
        error::raise(error::audit::malformed_claims(&table));
    }

    let before = WRITING.replace(Some((recorder.log, recorder.erasable.clone())));
    let _restore = DropGuard::new(before, |before| WRITING.set(before));
    last_value::note_write(trigger);
    let write = || {
        last_value::keep(FeatureWrite::Insert(recorder.log), || {
            RoleSwitch::unrestricted(recorder.owner)
                .with_settings(&recorder.settings)
                .run(|| recorder.write(trigger, operation, rows, user))
        })
    };
    if operation != Operation::Truncate {
        return write();
    }

    super::bounds::note_truncation(table.oid());
    // A TRUNCATE entry has no key or images, so it may violate a constraint such as
    // `record_id NOT NULL`. Record the TRUNCATE as a note (metadata in the hash chain) instead.
    match attempt(write) {
        Ok(()) => (),
        Err(failure) if is_about_values(&failure) => {
            seal::write_note(
                &Log::open(recorder.log),
                NoteEvent::TableTruncated {
                    table: TableIdentity::of(table),
                },
            );
        }
        Err(failure) => failure.rethrow(),
    }
}

impl Recorder {
    fn write(
        &self,
        trigger: &PgTrigger,
        operation: Operation,
        rows: i64,
        user: Option<pgrx::Uuid>,
    ) {
        let entry_sql = &self.inputs.entry_sql;
        // The log must not copy values that a retention policy removes. That applies to an UPDATE
        // of the policy's table, and to a DELETE from any table, which may be its cascade.
        let is_retention = retention_write::table().is_some_and(|table| {
            operation == Operation::Delete || operation == Operation::Update && table == self.table
        });
        if !is_retention && rows == transition_rows_per_change(operation) {
            return self.write_one(trigger, user);
        }

        let variant = InsertVariant {
            is_single_row: operation == Operation::Truncate,
            is_retention,
            is_bulk: rows > BULK_THRESHOLD && entry_sql.allows_bulk_entries(),
        };
        let is_ordinary = !variant.is_bulk && !is_retention && !variant.is_single_row;
        if is_ordinary && self.write_each_directly(trigger, user) {
            return;
        }

        with_argument_rows(&self.inputs.types, |changed| {
            let mut largest = 1;
            self.inputs.each(trigger, variant, |inputs, size| {
                changed.add(&inputs);
                largest = size.max(largest);
                ControlFlow::Continue(())
            });
            if changed.count() == 0 && !variant.is_single_row {
                return;
            }

            with_settings(&[SAFE_SEARCH_PATH], || {
                query::connect(|connection| {
                    changed.register(connection, ROWS);
                    let arguments = arguments(user, self.has_non_uuid_actors);
                    let sql = if variant.is_bulk {
                        entry_sql
                            .insert_bulk(variant, (BULK_BYTES / largest).clamp(1, 10_000) as i64)
                    } else if is_ordinary {
                        let new = || Statement::like(&entry_sql.insert(variant), &arguments);
                        let insert = self.insert.get_or_init(new).sized(rows);
                        return connection.for_each(insert, &arguments, |_| ());
                    } else {
                        entry_sql.insert(variant)
                    };
                    connection.execute(&Statement::like(&sql, &arguments), &arguments)
                })
            });
        });
    }

    /// Logs a statement that changed one row. The row's values are passed as parameters, which is
    /// cheaper than passing a relation. A simple log is written without starting an executor.
    fn write_one(&self, trigger: &PgTrigger, user: Option<pgrx::Uuid>) {
        self.inputs
            .each(trigger, InsertVariant::default(), |of_row, _| {
                let shared = arguments(user, self.has_non_uuid_actors);
                let inputs: Vec<_> = shared.into_iter().chain(of_row).collect();
                let direct = self.direct.as_ref();
                let write =
                    |entry: &DirectEntry| entry.write(&self.erasable, |insert| _ = insert(&inputs));
                if !direct.is_some_and(write) {
                    with_settings(&[SAFE_SEARCH_PATH], || {
                        query::execute(&self.insert_one, &inputs)
                    });
                }
                ControlFlow::Continue(())
            })
    }

    /// Logs each changed row without an executor. Returns false, and writes nothing, if the log needs
    /// an ordinary INSERT, for example because it has an application's trigger or a foreign key.
    fn write_each_directly(&self, trigger: &PgTrigger, user: Option<pgrx::Uuid>) -> bool {
        let Some(direct) = &self.direct else {
            return false;
        };
        let shared = arguments(user, self.has_non_uuid_actors);
        direct.write(&self.erasable, |insert| {
            self.inputs
                .each(trigger, InsertVariant::default(), |of_row, _| {
                    let inputs: Vec<_> = shared
                        .iter()
                        .map(typed_datum::shared)
                        .chain(of_row)
                        .collect();
                    insert(&inputs)
                })
        })
    }

    fn new(trigger: &PgTrigger, table: &OpenRelation, operation: Operation) -> Recorder {
        let name = catalog::qualified_name(table);
        let texts = trigger.extra_args().unwrap_or_default();
        let recording: Recording = argument::read("audit_record", &name, &texts);

        // Fail if an excluded column is missing. It may have been renamed while the event triggers
        // were disabled, and its values would then be logged under the new name.
        if let Some(missing) = recording
            .exclude
            .iter()
            .find(|column| operation != Operation::Truncate && !catalog::has_column(table, column))
        {
            error::raise(error::audit::missing_excluded(&name, missing));
        }
        if !recording.dropped_key.is_empty()
            && key_columns(table.oid()).is_empty()
            && operation != Operation::Truncate
        {
            error::raise(error::audit::missing_key(
                &name,
                &recording.dropped_key.join(", "),
            ));
        }

        let log = audited_tables::log_of(table, &recording)
            .unwrap_or_else(|| error::raise(error::audit::not_a_log(&recording.log)));
        let log = Log::open(log);
        key_sequence::advance_unused(&log);

        let people = PersonColumns::of(table, &recording, &log);
        let describe = || LogFields {
            log: log.table,
            all: insert_columns::fields(&log),
        };
        let fields = FIELDS.with(|cache| cache.get(log.table, describe));
        let entry_sql = EntrySql::new(
            table,
            &recording,
            &people.owners,
            &log,
            &fields.all,
            operation,
        );
        let inputs = RowInputs::new(table, entry_sql, &recording, log.table);
        let shared = arguments(None, false).map(|argument| argument.oid());
        let with_row = [&shared[..], &inputs.types].concat();
        let insert_one = inputs.entry_sql.insert(InsertVariant {
            is_single_row: true,
            ..InsertVariant::default()
        });

        Recorder {
            table: table.oid(),
            owner: catalog::owner(table),
            log: log.table,
            settings: settings(table),
            insert: OnceCell::new(),
            insert_one: Statement::new(insert_one.clone(), &with_row),
            direct: DirectEntry::new(&log, insert_one, &with_row),
            has_non_uuid_actors: inputs.entry_sql.has_non_uuid_actors(),
            inputs,
            erasable: erasable(&recording, &people, &log, &fields.all).into(),
        }
    }
}

fn transition_rows_per_change(operation: Operation) -> i64 {
    1 + i64::from(operation == Operation::Update)
}

/// Returns the settings that make a row convert to the same `jsonb` in every session. Each setting
/// slows every statement, so a table with only common column types gets only `DateStyle` and
/// `TimeZone`. Code that runs SQL must therefore pin the search path itself.
fn settings(table: &OpenRelation) -> Vec<(&'static CStr, &'static str)> {
    const COMMON: [Oid; 20] = [
        pg_sys::BOOLOID,
        pg_sys::INT2OID,
        pg_sys::INT4OID,
        pg_sys::INT8OID,
        pg_sys::INT4ARRAYOID,
        pg_sys::INT8ARRAYOID,
        pg_sys::NUMERICOID,
        pg_sys::TEXTOID,
        pg_sys::TEXTARRAYOID,
        pg_sys::VARCHAROID,
        pg_sys::VARCHARARRAYOID,
        pg_sys::BPCHAROID,
        pg_sys::INETOID,
        pg_sys::UUIDOID,
        pg_sys::UUIDARRAYOID,
        pg_sys::JSONBOID,
        pg_sys::DATEOID,
        pg_sys::TIMEOID,
        pg_sys::TIMESTAMPOID,
        pg_sys::TIMESTAMPTZOID,
    ];

    if columns::all(table.oid())
        .iter()
        .all(|column| COMMON.contains(&column.type_oid))
    {
        DATE_SETTINGS.to_vec()
    } else {
        ENTRY_SETTINGS.clone()
    }
}

fn erasable(
    recording: &Recording,
    people: &PersonColumns,
    log: &Log,
    fields: &[InsertColumn],
) -> ErasableColumns {
    let mut erasable = ErasableColumns {
        personal: personal(recording, people, log),
        ..ErasableColumns::default()
    };
    if !recording.erasable {
        return erasable;
    }

    for field in fields {
        let Some(source) = recording.mapping.get(&field.name) else {
            continue;
        };
        let is_value = source.is_image() || source.column().is_some();
        if source.is_key() {
            erasable.record_keys.push(field.name.clone());
        } else if is_value && field.is_nullable && !log.spec.chain_by.contains(&field.name) {
            erasable.record_values.push(field.name.clone());
        }
    }
    erasable
}

/// Returns the log's erasable columns and `jsonb` keys (such as `new_data.user_id`) that hold
/// personal data in this table's entries. If a row belongs to a person, its whole image is
/// personal. Otherwise only the people's ids in it are.
fn personal(recording: &Recording, people: &PersonColumns, log: &Log) -> Vec<String> {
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

    // A text or integer column is read as a person's id only if it is first in the list of personal
    // columns. So move an actor column that is not a uuid to the front.
    let actor = recording
        .column_of(&[Source::User])
        .filter(|actor| log.kind(actor) != Some(ValueFormat::Uuid));
    if let Some(place) = personal.iter().position(|column| Some(column) == actor) {
        personal.rotate_left(place);
    }

    for image in erasable.iter().filter(is_image) {
        personal.extend(people.owners.iter().map(|key| format!("{image}.{key}")));
        if !people.owners.is_empty() {
            personal.push(image.clone());
        }
        personal.extend(people.others.iter().map(|key| format!("{image}.{key}")));
    }
    personal
}

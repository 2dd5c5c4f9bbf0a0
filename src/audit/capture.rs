//! Records a statement's changes to a table in an audit log. One INSERT, run as the table's owner, writes an entry
//! for each changed row.

use super::entry_sql::{Entries, Rows};
use super::log::{DATE_SETTINGS, Log, TEXT_SETTINGS};
use crate::error;
use crate::pg::catalog;
use crate::pg::claims;
use crate::pg::context::{SAFE_SEARCH_PATH, as_role, with_settings};
use crate::pg::statement::Statement;
use crate::pg::transition_tables::{count_rows, with_transition_tables};
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::spec::{self, Recording};
use pgrx::PgRelation;
use pgrx::pg_sys::{Oid, UUIDOID};
use pgrx::prelude::*;
use std::cell::RefCell;
use std::ffi::CStr;

/// Above this number of transition rows (old plus new), one entry covers up to 10,000 rows if the log allows it.
const MANY: i64 = 100_000;

struct Recorder {
    table: Oid,
    owner: Oid,
    log: Oid,
    settings: Vec<(&'static CStr, &'static str)>,
    insert: Statement,
    insert_one: Statement,
    insert_many: Option<Statement>,
    /// The erasable columns and jsonb keys of this table's entries. Overrides the log's own list.
    erasable: Vec<String>,
}

impl Remembered for Recorder {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.table || table == self.log
    }
}

thread_local! {
    static RECORDERS: &'static Registry<Recorder> = Registry::leak();
    /// The log that a recorder is currently writing to, and that recorder's `erasable` list.
    static WRITING: RefCell<Option<(Oid, Vec<String>)>> = const { RefCell::new(None) };
}

/// Returns the `erasable` list of the recorder that is currently writing to this log, if there is one.
pub fn erasable_of(log: Oid) -> Option<Vec<String>> {
    WRITING.with_borrow(|writing| {
        let (table, erasable) = writing.as_ref()?;
        (*table == log).then(|| erasable.clone())
    })
}

/// Writes the entries of the statement that fired the trigger.
pub fn record(trigger: &PgTrigger, table: &PgRelation, operation: &str) {
    let recorder = RECORDERS.with(|recorders| {
        recorders.get(trigger.trigger().tgoid, || {
            Recorder::new(trigger, table, operation)
        })
    });
    let user = claims::user();
    let before = WRITING.replace(Some((recorder.log, recorder.erasable.clone())));
    struct Restore(Option<(Oid, Vec<String>)>);
    impl Drop for Restore {
        fn drop(&mut self) {
            WRITING.set(self.0.take());
        }
    }
    let _restore = Restore(before);
    let rows = count_rows(trigger);
    let is_one = rows == 1 + i64::from(operation == "UPDATE");
    let insert_many = recorder.insert_many.as_ref().filter(|_| rows > MANY);
    as_role(recorder.owner, || {
        with_settings(&recorder.settings, || {
            with_transition_tables(trigger, |client| {
                if !is_one || recorder.insert_one.execute(client, &[user.into()]) == 0 {
                    let insert = insert_many.unwrap_or(&recorder.insert);
                    insert.execute(client, &[user.into()]);
                }
            });
        });
    });
}

impl Recorder {
    fn new(trigger: &PgTrigger, table: &PgRelation, operation: &str) -> Recorder {
        let name = catalog::qualified_name(table);
        let arguments = trigger.extra_args().unwrap_or_default();
        let recording: Recording = spec::read("audit_record", &name, &arguments);
        let schema = recording.schema.as_deref().unwrap_or(table.namespace());
        let log = catalog::find(schema, &recording.log)
            .unwrap_or_else(|| error::raise(error::audit::not_a_log(&recording.log)));
        let log = Log::open(log);
        let people = People::of(table, &recording, &log);
        let entries = Entries::new(table, &recording, &people.owners, &log, operation);
        let statement = |sql| Statement::new(sql, &[UUIDOID]);
        Recorder {
            table: table.oid(),
            owner: catalog::owner(table),
            log: log.table,
            settings: settings(table),
            insert: statement(entries.insert(Rows::Any)),
            insert_one: statement(entries.insert(Rows::OneSmall)),
            insert_many: entries.insert_many().map(statement),
            erasable: personal(&recording, &people, &log),
        }
    }
}

/// Returns the settings that make a row convert to the same jsonb in every session. Each setting slows every
/// statement, so a table with only common column types skips `TEXT_SETTINGS`.
fn settings(table: &PgRelation) -> Vec<(&'static CStr, &'static str)> {
    let uncommon = "SELECT true FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped AND atttypid <> ALL (
        '{bool, int2, int4, int8, numeric, text, text[], varchar, uuid, uuid[], jsonb, date, timestamptz}'::regtype[])";
    match catalog::values::<bool>(uncommon, &[table.oid().into()])[..] {
        [] => [&DATE_SETTINGS[..], &[SAFE_SEARCH_PATH]].concat(),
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
            Ok((row.get::<String>(1)?, row.get::<bool>(2)?))
        });
        for (column, owns) in columns {
            let column = column.unwrap_or_default();
            match owns {
                _ if recording.exclude.contains(&column) => (),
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

/// Returns the log columns and jsonb keys (`column.key`) that hold personal data in this table's entries.
/// If a row belongs to a person, its whole jsonb image is personal. Otherwise only the people's ids in it are.
fn personal(recording: &Recording, people: &People, log: &Log) -> Vec<String> {
    let is_image = |column: &&String| {
        let source = recording.mapping.get(*column);
        source.is_some_and(|source| source.starts_with("old") || source.starts_with("new"))
    };
    let erasable = &log.spec.erasable;
    let mut personal: Vec<String> = erasable
        .iter()
        .filter(|column| !is_image(column))
        .cloned()
        .collect();
    for image in erasable.iter().filter(is_image) {
        personal.extend(people.owners.iter().map(|key| format!("{image}.{key}")));
        personal.extend((!people.owners.is_empty()).then(|| image.clone()));
        personal.extend(people.others.iter().map(|key| format!("{image}.{key}")));
    }
    personal
}

//! Chooses or creates the audit log for the tables that `audit_tables` starts to audit. The default
//! log is `audit_log` in `community_core.side_schema` if that is set, or else in `<schema>_audit`.

use crate::attachment::feature::FeatureSpec;
use crate::attachment::table::Table;
use crate::attachment::{side_tables, store};
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::options::{COMPACT_SEALS, OPTIONS, refusal_of_compact_seals};
use crate::engines::audit::log::{LANES, Log, table_name};
use crate::engines::audit::recording;
use crate::engines::audit::recording::default_log::{self, DEFAULT_LOG};
use crate::engines::audit::recording::setup;
use crate::engines::audit::spec::Recording;
use crate::error::{self, audit as errors};
use crate::pg::catalog::{self, lookup};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot};
use crate::settings;
use crate::state::module_tables;
use pgrx::pg_sys::{NAMEDATALEN, Oid};

const MAY_WRITE: &str = "
SELECT true FROM pg_class WHERE oid = $1 AND has_any_column_privilege($2, oid, 'INSERT') AND has_schema_privilege($2, relnamespace, 'USAGE')";

/// Checks whether the table's owner, as whom the audit triggers run, may insert into `log`.
pub fn is_writable_for(log: Oid, table: &Table) -> bool {
    Snapshot::Latest.run(|| query::is_true(MAY_WRITE, &[log.into(), table.owner.into()]))
}

fn log_schema(schema: &str) -> String {
    settings::side_schema().unwrap_or(format!("{schema}_audit"))
}

pub fn default_name(schema: &str) -> String {
    catalog::quote_qualified(&log_schema(schema), DEFAULT_LOG)
}

/// Returns the table that has the default log's name, such as `public_audit.audit_log`, without
/// checking that it is an audit log.
pub fn default(schema: &str) -> Option<Oid> {
    catalog::find(&log_schema(schema), DEFAULT_LOG)
}

/// Returns the logs used by the schema's tables whose owner's privileges the current user has.
/// Tables of an installed module, such as `tenancy`, are ignored: their log has its own readers,
/// who should not see other tables' changes.
pub fn in_use(schema: &str) -> Vec<Oid> {
    let mut recordings = store::on(
        &[Recording::engine()],
        &lookup::members_of(schema, "pg_class"),
    );
    recordings
        .retain(|one| one.table.is_owned_by_caller() && !module_tables::contains(&one.table.name));
    let mut logs: Vec<_> = recordings
        .iter()
        .filter_map(|one| {
            let recording = one.typed::<Recording>()?;
            one.table
                .name_in_schema(&recording.schema, &recording.log)
                .find()
        })
        .collect();
    logs.sort_by_key(|log| log.to_u32());
    logs.dedup();
    logs
}

/// Returns the log that the schema's tables already use, or else the default log if it exists.
/// Raises an error if they use several logs, and the default log is not among them.
pub fn existing(schema: &str) -> Option<Oid> {
    let logs = in_use(schema);
    let default = default(schema);
    match logs[..] {
        [] => default.map(|log| Log::open(log).table),
        [log] => Some(log),
        _ if default.is_some_and(|log| logs.contains(&log)) => default,
        _ => {
            let names: Vec<_> = logs.into_iter().map(table_name).collect();
            error::raise(errors::several_logs(schema, &names.join(", ")))
        }
    }
}

/// Creates the default log, owned by the role that owns most of `tables`. The current user wins a
/// tie. Owners differ only if the caller is a superuser or a member of several roles.
pub fn create(tables: &[&Table]) -> Option<Oid> {
    let share = |table: &&&Table| {
        let owned = tables
            .iter()
            .filter(|other| other.owner == table.owner)
            .count();
        (owned, table.owner == catalog::current_user())
    };
    let table = tables.iter().max_by_key(share)?;

    let log_schema = log_schema(&table.name.schema);
    if log_schema.len() >= NAMEDATALEN as usize {
        error::raise(errors::long_log_schema(&log_schema));
    }
    let schema = with_settings(&[(c"community_core.side_schema", &log_schema)], || {
        side_tables::schema_for(table)
    });
    let log = default_log::create(&schema, table.owner);

    for lanes in OPTIONS.iter().filter(|option| option.name == LANES) {
        lanes.set(log, Some("16"));
    }
    if refusal_of_compact_seals().is_none() {
        COMPACT_SEALS.set(log, Some("on"));
    }

    // If a dump omitted a log of this name, the triggers of its tables now write to the new one.
    // Record that start, or `audit_table_at` would assume that the rows never changed before it.
    for (table, _) in audited_tables::tables_of(log) {
        if recording::is_on(table)
            && !lookup::is_partition(table)
            && Table::of(table).is_some_and(|table| table.is_owned_by_caller())
        {
            setup::note_start(&catalog::open(table), &Log::open(log));
        }
    }
    Some(log)
}

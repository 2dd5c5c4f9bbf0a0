//! Installs the triggers that make an audit log append-only and hash its new rows (entries), and
//! reports what weakens this protection. The tables `<log>_seal` and `<log>_head`, which store the
//! hash chains, are protected too.

use crate::attachment::cause::{Cause, TriggerName};
use crate::attachment::trigger::{self, TriggerDefinition};
use crate::attachment::{argument, store};
use crate::engines::audit::log::Log;
use crate::engines::audit::log::find::PROTECT;
use crate::pg::catalog;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query;
use pgrx::pg_sys::Oid;

/// A required trigger. It is reported as changed if `pg_get_triggerdef` differs from `definition`.
struct GuardTrigger {
    name: &'static str,
    table: String,
    definition: String,
}

pub const CHANGES: &str = "BEFORE DELETE OR UPDATE OR TRUNCATE";

/// Creates or repairs the triggers. Those that refuse changes fire also where
/// `session_replication_role` is `replica`.
pub fn install(log: &Log) {
    let always = |table: &str, trigger: &str| {
        query::execute_ddl(&format!(
            "ALTER TABLE {table} ENABLE ALWAYS TRIGGER {trigger}"
        ))
    };
    store::write(log.table, &log.spec);
    always(&log.name(), "audit_append_only");
    for side in [&log.seal, &log.head]
        .into_iter()
        .filter_map(|side| RelationName::parse(side))
    {
        TriggerDefinition::per_statement(PROTECT, CHANGES, PROTECT)
            .create(&side, &argument::write(&log.spec));
        always(&side.to_string(), PROTECT);
    }
}

/// Drops the triggers, and with them the log's options.
pub fn remove(log: &Log) {
    store::remove(log.table, &log.spec);
    for side in [&log.seal, &log.head]
        .into_iter()
        .filter_map(|side| RelationName::parse(side))
    {
        trigger::drop(&side, PROTECT);
    }
}

/// Returns the triggers that the log must have.
fn guards(log: &Log) -> Vec<GuardTrigger> {
    // Quote the argument as `pg_get_triggerdef` does, because the definitions are compared as text.
    // `quote_literal` would also escape backslashes.
    let argument = argument::write(&log.spec).replace('\'', "''");
    let guard = |name: &'static str, event: &str, table: String, level: &str| GuardTrigger {
        definition: format!(
            "CREATE TRIGGER {name} {event} ON {table} {level} EXECUTE FUNCTION community_core.{name}('{argument}')"
        ),
        name,
        table,
    };

    let refuse = |name, table| guard(name, CHANGES, table, "FOR EACH STATEMENT");
    let entries = "REFERENCING NEW TABLE AS entries FOR EACH STATEMENT";
    let mut guards = vec![
        guard("audit_append", "AFTER INSERT", log.name(), entries),
        refuse("audit_append_only", log.name()),
        refuse(PROTECT, log.seal.clone()),
        refuse(PROTECT, log.head.clone()),
    ];

    if !log.spec.times.is_empty() {
        let each = "FOR EACH ROW";
        guards.push(guard("audit_time", "BEFORE INSERT", log.name(), each));
    }
    guards
}

/// Returns a message for each weakness of the log's protection, such as a disabled trigger.
pub fn faults(log: &Log) -> Vec<String> {
    causes(log).iter().map(Cause::to_string).collect()
}

/// Returns the weaknesses of the log's protection: missing tables, missing, disabled or changed
/// triggers, and other triggers, rules or inheritance that can alter its contents.
pub fn causes(log: &Log) -> Vec<Cause> {
    log.owner_switch().run(|| find_faults(log))
}

fn find_faults(log: &Log) -> Vec<Cause> {
    let found = |table: &str| query::value::<Oid>("SELECT to_regclass($1)::oid", &[table.into()]);
    let tables = [
        (log.name(), Some(log.table)),
        (log.seal.clone(), found(&log.seal)),
        (log.head.clone(), found(&log.head)),
    ];

    let mut faults = Vec::new();
    for (table, oid) in &tables {
        let Some(oid) = oid else {
            faults.push(Cause::Other(format!("table {table} is missing")));
            continue;
        };

        for guard in guards(log).iter().filter(|guard| guard.table == *table) {
            let found = query::rows(TRIGGER, &[(*oid).into(), guard.name.into()], |row| {
                (row.get::<String>(1), row.get::<bool>(2), row.get::<bool>(3))
            });
            let trigger = || TriggerName {
                table: catalog::lookup::RelationName::of(*oid).unwrap_or_default(),
                name: guard.name.to_owned(),
            };
            let other = |problem: &str| {
                Cause::Other(format!("trigger {} on {table} {problem}", guard.name))
            };

            let cause = match found.first() {
                None => Cause::MissingTrigger(trigger()),
                Some((_, _, Some(false))) => other("calls a function that is not the extension's"),
                Some((_, Some(false), _)) => Cause::DisabledTrigger(trigger()),
                Some((definition, ..)) if definition.as_ref() != Some(&guard.definition) => {
                    other("was changed")
                }
                Some(_) => continue,
            };
            faults.push(cause);
        }

        faults.extend(
            query::values::<String>(INTERFERING_OBJECTS, &[(*oid).into()])
                .into_iter()
                .map(Cause::Other),
        );
    }
    faults
}

const TRIGGER: &str = "
SELECT pg_get_triggerdef(t.oid), t.is_enabled,
       l.lanname = 'c' AND p.prosrc = p.proname || '_wrapper' AND t.own_function IS NOT NULL
FROM @triggers@ t JOIN pg_proc p ON p.oid = t.function_id JOIN pg_language l ON l.oid = p.prolang
WHERE t.table_id = $1 AND t.trigger_name = $2";

/// Reports the application's BEFORE row triggers and rules on table $1, which can alter rows before
/// they are stored, and inheritance, which mixes its rows with another table's.
const INTERFERING_OBJECTS: &str = "
SELECT format('trigger %I on %s can change entries', t.trigger_name, t.table_id::regclass)
FROM @triggers@ t WHERE t.table_id = $1 AND t.is_before_row AND t.own_function IS NULL AND t.state <> 'disabled'
UNION ALL
SELECT format('rule %I on %s can change entries', rulename, ev_class::regclass) FROM pg_rewrite WHERE ev_class = $1
UNION ALL
SELECT format('table %s inherits from %s', inhrelid::regclass, inhparent::regclass)
FROM pg_inherits WHERE $1 IN (inhrelid, inhparent)";

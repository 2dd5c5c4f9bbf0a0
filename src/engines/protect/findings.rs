//! The health check of `protect_columns`. It reports columns that lost their protection because a
//! migration dropped them and added them again. Like the call itself, it also warns of triggers and
//! upserts that the protection keeps from working.

use super::feature::TRIGGER;
use super::spec::Protection;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{self, Fix, select};
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::error::protect as errors;
use crate::pg::catalog::columns::{self, IdentityKind};
use crate::pg::catalog::{defaults, lookup, quote_ident};
use crate::pg::query::{self, Record, Snapshot};
use pgrx::PgLogLevel;

pub fn columns() -> Vec<Finding> {
    let mut all = Vec::new();
    for attachment in store::all::<Protection>() {
        let table = &attachment.table;
        if let Some(spec) = attachment.typed::<Protection>()
            && table.is_owned_by_caller()
        {
            let may_send = |name: &String| spec.has_client(table, name, Some(name));
            all.extend(recreated_columns(table, spec));
            all.extend(earlier_triggers(table, spec));
            all.extend(regenerated_keys(table, spec, may_send));
        }
    }
    all
}

/// Emits the warnings of `protect_columns`. A table without clients may get its grants later.
pub fn warn(table: &Table, spec: &Protection) {
    let may_send = |name: &String| {
        spec.has_client(table, name, Some(name)) || !spec.has_client(table, name, None)
    };
    let keys = regenerated_keys(table, spec, may_send);
    for finding in earlier_triggers(table, spec).into_iter().chain(keys) {
        let hint = fix::hint(&finding.fixes).unwrap_or_default();
        errors::side_effect(&finding.object, &finding.detail, &hint).report(PgLogLevel::WARNING);
    }
}

fn recreated_columns(table: &Table, spec: &Protection) -> Option<Finding> {
    let is_recreated = |name: &String| {
        lookup::column_number(table.oid, name).is_some() && !spec.columns().any(|own| own == name)
    };
    let dropped = spec.dropped.as_ref()?;
    let recreated: Vec<_> = dropped
        .columns()
        .filter(|name| is_recreated(name))
        .cloned()
        .collect();
    if recreated.is_empty() {
        return None;
    }

    let mut repaired = spec.clone();
    repaired.extend_from(dropped, is_recreated);
    let detail = format!(
        "dropped and added again, so clients can write them: {}",
        recreated.join(", ")
    );
    let fix = Fix::repair(
        "to protect them again",
        select(&repaired.create_call(table)?),
    );
    Some(Finding::warning(&table.name, detail).with_fix(fix))
}

/// Finds the application's BEFORE row triggers on the tables $1 that fire before trigger $2, and
/// whose code or arguments mention a column of $3, or of $4 if they fire for UPDATE.
const EARLIER_TRIGGERS: &str = r"
SELECT t.table_id::regclass::text, t.trigger_name::text
FROM @triggers@ t JOIN pg_proc f ON f.oid = t.function_id
WHERE t.table_id = ANY ($1) AND t.trigger_name < $2::name AND t.is_before_row AND NOT t.is_inherited
  AND EXISTS (SELECT FROM unnest(CASE WHEN t.is_on_insert THEN $3 END || CASE WHEN t.is_on_update THEN $4 END) AS name
              WHERE f.prosrc || replace('\000' || encode(t.arguments, 'escape'), '\000', ' ')
                    ~* ('\m' || regexp_replace(name, '\W', '.', 'g') || '(?!\w)'))";

/// Reports the triggers whose changes are mistaken for the client's. For example, `"Article_touch"`
/// sorts before `_protect_columns`, which then discards its `updated_at`.
fn earlier_triggers(table: &Table, spec: &Protection) -> Vec<Finding> {
    let tables = [vec![table.oid], lookup::partitions(table.oid)].concat();
    let reset = [&spec.maintained[..], &spec.server].concat();
    let kept = spec.columns().filter(|name| spec.guards_update(name));
    let kept: Vec<_> = kept.cloned().collect();
    let arguments = [tables.into(), TRIGGER.into(), reset.into(), kept.into()];

    let finding = |row: &Record| {
        let table: String = row.required(1);
        let name: String = row.required(2);
        let trigger = quote_ident(&name);
        let detail = format!(
            "trigger {trigger} fires before {TRIGGER}, so its changes to protected columns count as the client's"
        );
        let later = quote_ident(&format!("a_{name}"));
        let rename = format!("ALTER TRIGGER {trigger} ON {table} RENAME TO {later}");
        Finding::warning(format!("{table} {trigger}"), detail)
            .with_heading("Your trigger cannot write a protected column.")
            .with_fix(Fix::repair("to make it fire later", rename))
    };
    Snapshot::Latest.run(|| query::rows(EARLIER_TRIGGERS, &arguments, finding))
}

/// Reports the columns of unique keys that get a new value before an upsert looks for its conflict,
/// as with `server => '{id}'`. `may_send` tells whether clients can name a column in an INSERT.
fn regenerated_keys(
    table: &Table,
    spec: &Protection,
    may_send: impl Fn(&String) -> bool,
) -> Vec<Finding> {
    let keys = table.unique_keys(None);
    let is_regenerated = |name: &&String| {
        let Some(column) = columns::named(table.oid, name) else {
            return false;
        };
        // PostgreSQL itself rejects a value for an identity that is generated always.
        keys.iter().any(|key| key.contains(*name))
            && (column.identity == Some(IdentityKind::ByDefault)
                || defaults::is_volatile(table.oid, &column))
            && may_send(name)
    };

    let finding = |name: &String| {
        let mut chosen = Protection::default();
        chosen.extend_from(spec, |other| other != name);
        chosen.immutable.push(name.clone());
        let column = quote_ident(name);
        let advice = format!(
            "Otherwise save existing rows with UPDATE. To end this warning, grant clients INSERT only on columns other than {column}, or make it GENERATED ALWAYS AS IDENTITY."
        );
        let detail =
            "a client's INSERT gets a new value, so an upsert on this column inserts a duplicate";
        Some(
            Finding::warning(format!("{}.{column}", table.name), detail)
                .with_heading("An upsert inserts a duplicate.")
                .with_fix(Fix::choice(
                    "only if clients may choose the value",
                    select(&chosen.create_call(table)?),
                ))
                .with_fix(Fix::advice(advice)),
        )
    };
    let reset = spec.maintained.iter().chain(&spec.server);
    reset.filter(is_regenerated).filter_map(finding).collect()
}

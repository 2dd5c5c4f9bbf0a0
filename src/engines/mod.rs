//! The features that can be configured on a table. Each has a folder, whose `mod.rs` explains what
//! the feature guarantees and defines its SQL functions.
//!
//! The event triggers, the installer and `status()` iterate over the features with the lists in
//! this file. It also defines the SQL functions that need several features, such as
//! `audit_tables()`, because most features may not import one another.

pub mod audit;
pub mod benchmark;
pub mod input;
pub mod pair;
pub mod person;
pub mod protect;
pub mod retention;
pub mod rollup;

// The event triggers call these around DDL statements. If `orders.user_id` is dropped, they record
// that it referenced a person, so that erasing the person still finds the earlier audit entries.
pub use crate::engines::person::declarations::migrations::{after_statement, before_statement};

use crate::attachment::daily::DailyCheck;
use crate::attachment::feature::{Engine, FeatureSpec};
use crate::attachment::listing::{self, ListedAttachment};
use crate::attachment::table::Table;
use crate::attachment::{lost_rules, stored_rules};
use crate::error::{self, required};
use crate::pg::arguments::{Appended, Document, Regclass, Texts};
use crate::pg::catalog;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::Snapshot;
use audit::recording::leaks;
use audit::recording::setup::{self, RecordingRequest};
use audit::tables::selection::TablesRequest;
use person::map::link::Link;
use pgrx::prelude::*;

/// Returns one [`Engine`] for each type of trigger argument. A feature can have several: audit has
/// one for logs and one for audited tables.
pub fn all() -> Vec<&'static Engine> {
    vec![
        audit::spec::AuditLog::engine(),
        audit::spec::Recording::engine(),
        benchmark::spec::Benchmark::engine(),
        rollup::spec::Rollups::engine(),
        rollup::spec::Children::engine(),
        input::spec::ValueRules::engine(),
        input::spec::Sentences::engine(),
        input::spec::Quota::engine(),
        pair::spec::CanonicalPair::engine(),
        pair::spec::MutualChoice::engine(),
        person::spec::Entry::engine(),
        person::spec::People::engine(),
        protect::spec::Protection::engine(),
        retention::spec::Retention::engine(),
    ]
}

/// Connects exports and erasures to the questions about the personal data map.
pub fn register_gap_finder() {
    use person::questions::gaps;
    person::map::gaps::register(person::map::gaps::GapFinder {
        require_complete_export: |people, person, links| {
            gaps::require_complete_export(&all(), people, person, links)
        },
        digest: |people| gaps::digest(&all(), people),
    });
}

/// Tells the search for secrets which columns are rollups.
pub fn register_rollup_test() {
    crate::attachment::secrets::ROLLUP_TEST.get_or_init(|| {
        |table, column| leaks::rollup_test(&[rollup::spec::Rollups::engine()])(table, column)
    });
}

/// Lists the features on the current user's tables, each with its problems.
pub fn list_attachments() -> Vec<ListedAttachment> {
    person::map::with_shared_links(|| listing::all(&all()))
}

/// Returns the checks that `maintain` runs once a day.
pub fn daily_checks() -> Vec<&'static DailyCheck> {
    vec![
        &benchmark::calls::daily::CHECK,
        &pair::missing::CHECK,
        &person::leftovers::CHECK,
        &person::questions::unmet_conditions::CHECK,
        &audit::exposure::secrets::CHECK,
        &audit::log::removal::statistics::CHECK,
        &NEW_RULES,
    ]
}

/// Adds missing rows to `community_state.rule`, from which `status()` reports features that have
/// lost their triggers. A schema-only dump restores the triggers, but not those rows.
static NEW_RULES: DailyCheck = DailyCheck {
    name: "remember_rules",
    subjects: || {
        let name = RelationName::new("community_state", stored_rules::TABLE);
        Table::named(&name).into_iter().collect()
    },
    run: |table| {
        lost_rules::store_missing_rules(&all());
        NEW_RULES.store_finding(table, &());
    },
};

/// Applies the buffered updates of `at_commit` rollups now. Called before a DDL statement that
/// could change their effect, and by an undo before it reads consents that may depend on them.
pub fn apply_waiting_writes() {
    rollup::write::levels::flush_all();
}

/// Runs after CREATE TRIGGER and ALTER TRIGGER … RENAME, and adds the triggers that must fire before
/// or after the application's. A dump has those triggers itself.
pub fn follow_named_trigger(table: pg_sys::Oid) {
    if !crate::settings::follows_ddl() || crate::pg::writer::has_settings_of_dump() {
        return;
    }
    for table in [vec![table], catalog::lookup::ancestors(table)].concat() {
        protect::order::add_needed_triggers(table);
        rollup::order::add_first_trigger(table);
    }
}

/// Updates the table names that the personal data map and formerly audited tables have stored
/// outside triggers. Each element is `[before, after]` for one renamed table.
pub fn follow_renames(renamed: Vec<[Table; 2]>) {
    person::declarations::migrations::follow_renames(&renamed);
    audit::tables::stopped::follow_renames(renamed);
}

/// Returns true if a relation with this name and these columns looks like one that a feature
/// creates, such as a retention log.
pub fn looks_like_feature_relation(name: &str, columns: &[String]) -> bool {
    let mut patterns = all().into_iter().flat_map(|engine| engine.creates);
    patterns.any(|pattern| pattern.fits(name, columns))
}

#[pg_extern]
fn audit_changes(
    target: Option<Regclass>,
    log: default!(Option<Regclass>, "NULL"),
    mapping: default!(Option<Document>, "NULL"),
    exclude: default!(Option<Texts>, "'{}'"),
    erasable: default!(Appended<bool, 4>, "NULL"),
) {
    let _snapshot = Snapshot::PerQuery.enter();
    let target = Table::existing(required(target, "target").oid());
    let request = RecordingRequest {
        log: log.map(Regclass::oid),
        mapping: mapping.map(|mapping| mapping.0),
        exclude: required(exclude, "exclude").0,
        erasable: erasable.0,
        planned: None,
    };
    catalog::require_own_table(target.oid);
    setup::require_audited_parent(&target, &request.exclude, request.log, &[]);

    let obstacle = setup::attach(target.oid, &request, &leaks::rollup_test(&all()));
    if let Some(reason) = obstacle
        && person::questions::unerasable::is_unerasable(target.oid)
    {
        let name = target.name.to_string();
        error::raise(error::audit::unerasable_recording(
            &name,
            &reason,
            &request.permanent_call(&target),
        ));
    }
    setup::warn_of_missing_key(&target);
    person::questions::unerasable::warn_of_table(target.oid);
}

#[pg_extern]
fn audit_tables(
    tables: default!(Option<Texts>, "NULL"),
    schema: default!(Option<String>, "NULL"),
    skip: default!(Option<Texts>, "'{}'"),
    exclude: default!(Option<Texts>, "'{}'"),
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(recorded, bool),
        name!(log, Option<String>),
        name!(excluded, Vec<String>),
        name!(note, Option<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let request = TablesRequest {
        tables: tables.map(|names| names.0),
        schema,
        skip: required(skip, "skip").0,
        exclude: required(exclude, "exclude").0,
        log: log.map(Regclass::oid),
    };
    let reports = audit::tables::record(
        &request,
        &all(),
        person::questions::unerasable::is_unerasable,
    );
    TableIterator::new(
        reports
            .into_iter()
            .map(|one| (one.table, one.is_recorded, one.log, one.excluded, one.note)),
    )
}

#[pg_extern]
fn drop_audit_log(log: Option<Regclass>) {
    let _snapshot = Snapshot::PerQuery.enter();
    audit::tables::detach::drop_log(required(log, "log").oid(), |log| {
        person::starts::request::with_search_settings(|| {
            person::starts::deadlines::carry_out_in(log)
        })
    });
}

#[pg_extern]
fn declare_people(
    table: Option<Regclass>,
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(column_name, String),
        name!(exported, bool),
        name!(exclude, Vec<String>),
        name!(erasure, Option<String>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let table = required(table, "table").oid();
    let links = person::declarations::people::declare(table, &all());
    TableIterator::new(links.into_iter().map(|Link { table, entry, .. }| {
        (
            table.name.to_string(),
            entry.key(),
            entry.exported,
            entry.excluded_columns(),
            entry.erasure,
        )
    }))
}

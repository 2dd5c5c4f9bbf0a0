//! Creates, changes and drops a benchmark: its tables, its definition, its triggers and its views.
//!
//! The *source* is the user's query for people's values. The *watched* tables get triggers: those
//! in the argument `watch`, and the consent table unless the consents come from a view.

use super::options::OPTIONS;
use crate::attachment::locks::SetupLocks;
use crate::attachment::{check, side_tables, stored_rules, table::Table};
use crate::engines::benchmark::brackets::unread;
use crate::engines::benchmark::changes::{cooldown, report};
use crate::engines::benchmark::objects::consent;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{
    BenchmarkName, SOURCE, TABLES, fill_placeholder, with_settings,
};
use crate::engines::benchmark::objects::options::SUBJECTS_ARE_USERS;
use crate::engines::benchmark::objects::person_id::IdType;
use crate::engines::benchmark::objects::tenant;
use crate::engines::benchmark::objects::triggers::{self, CreatePurpose, Watched};
use crate::engines::benchmark::setup::admission::Admission;
use crate::engines::benchmark::setup::definition::BenchmarkDefinition;
use crate::engines::benchmark::setup::measure::{check_grouping, check_range, refuse};
use crate::engines::benchmark::setup::source::{FIXED, SourceColumns};
use crate::engines::benchmark::setup::{predecessors, search_path, transition, views};
use crate::engines::benchmark::spec::Holds;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::side_table;
use crate::pg::catalog::{self, lookup, quote_ident};
use crate::pg::query::{self, Unpinned};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::rewrite;
use crate::pg::trees::expression;
use pgrx::prelude::*;

/// Creates or changes the benchmark, and returns its watched tables. `ids_differ` is the result of
/// [`transition::compare_ids`]. A caller that changes a view of the benchmark itself must pass the
/// `admission` from before that change.
pub fn create(
    definition: &BenchmarkDefinition,
    ids_differ: Option<bool>,
    admission: Option<Admission>,
) -> Vec<Watched> {
    check(definition);
    let (schema, table) = BenchmarkName::parse(definition.name);
    let consent = definition.consent.unwrap_or_else(|| {
        let prefix = match &schema {
            Some(schema) => quote_ident(schema) + ".",
            None => String::new(),
        };
        find_table(&(prefix + "consent_preferences"))
            .unwrap_or_else(|| error::raise(error::benchmark::no_consent_table(&table)))
    });
    let is_view = lookup::is_view(consent);
    let consent = if is_view {
        catalog::open_relation(consent, pg_sys::AccessShareLock as _)
    } else {
        catalog::open(consent)
    };

    catalog::require_owner(&consent);
    check::refuse_citus(&[consent.oid()]);
    let columns = triggers::consent_columns(&consent);
    columns.require(&consent);
    let id_type = id_type(&consent, &columns.subject);
    require_one_spelling(consent.oid(), &columns.subject);
    let tables = if is_view {
        tables_under_view(definition, &consent, id_type)
    } else {
        tables_with_consent_table(definition, &consent, &columns.subject, id_type)
    };

    let is_unqualified = schema.is_none();
    let name = BenchmarkName {
        schema: schema.unwrap_or_else(|| default_schema(&table, &consent)),
        table,
    };
    require_available(&name);
    let watched: Vec<_> = tables.iter().map(|table| table.oid).collect();
    check::refuse_citus(&watched);
    if definition.purpose == CreatePurpose::Publish {
        locks(&name, &watched).acquire();
    }

    RoleSwitch::restricted(catalog::owner(&consent)).run(|| {
        columns.require_category(&consent, definition.category);
        let source = SourceColumns::of(definition.source, FIXED);
        let definition = &BenchmarkDefinition {
            has_series: source.has_series(&definition.dimensions),
            ..definition.clone()
        };
        let types = source.require(
            &definition.label_columns(),
            error::benchmark::source_lacks_columns,
        );
        require_source_types(&types, &name, id_type);

        let exists = name.oid("benchmark").is_some();
        let admission =
            admission.unwrap_or_else(|| with_settings(|| Admission::of_benchmark(&name)));
        for column in source.case_insensitive(definition.source, &definition.dimensions) {
            admission.admit_case_insensitive(column);
        }
        let schemas = || tenant::schemas(name.oid(SOURCE), triggers::tables(&name));
        let former_schemas = (exists && is_unqualified).then(|| with_settings(schemas));
        let gains_series =
            definition.has_series && definition.period.is_none() && !name.has_series();
        with_settings(|| {
            if !exists {
                query::execute_ddl(&name.sql(&fill_placeholder(
                    include_str!("../objects/tables.sql"),
                    "id",
                    &id_type.name(),
                )));
                unread::add(&name);
            } else {
                layout::migrate(&name);
            }
        });

        let has_other_ids =
            exists && ids_differ.unwrap_or_else(|| transition::has_other_ids(&name, &tables));
        let missed_changes = with_settings(|| {
            triggers::create(
                definition.category,
                definition.purpose,
                &columns,
                &name,
                &tables,
            )
        });
        with_settings(|| {
            views::create_published(&name, definition, &types[FIXED.len()..], &OPTIONS);
            definition.store(&name, id_type);
            if has_other_ids {
                forget_ids(&name);
            }
        });

        // This runs outside `with_settings`, which pins the search path, because the names in the
        // user's source must be resolved under the caller's path.
        let former_source = transition::source_query(&name);
        views::create_source(
            definition,
            &name,
            (&catalog::qualified_name(&consent), &columns),
            &types,
        );
        if let Some(source) = name.oid(SOURCE) {
            check::refuse_citus(&[source]);
            require_one_spelling(source, "subject");
            expression::require_storable_view("source", definition.source, source);
        }
        let current_source = transition::source_query(&name);
        let is_new = current_source != former_source;
        if is_new && let Some((former, current)) = former_source.zip(current_source) {
            transition::report_changed_values(&name, &former, &current);
            if transition::shifts_brackets(&name, &former, &current) {
                cooldown::suppress_all_blocks(&name);
                cooldown::start_for_everybody(&name);
                error::brackets::shifted(&name.view()).report(PgLogLevel::NOTICE);
            }
        }

        with_settings(|| {
            if let Some(former) = &former_schemas {
                tenant::require_same(&name.view(), former, &schemas());
            }
            search_path::require_independent(&name);
            views::keep_private(name.tables().chain(name.oid(SOURCE)).collect());

            if is_new {
                // The source is new or has changed. Queue NULL, which makes the next refresh read
                // all people.
                query::execute_ddl(&name.sql("INSERT INTO <queue> VALUES (NULL)"));
            }
            if missed_changes && exists {
                // People may have withdrawn while a trigger was missing, so hide all statistics
                // until the next refresh.
                query::execute_ddl(&name.sql(report::SUSPEND));
            }

            admission.admit_benchmark(&name, &watched);
            if definition.purpose == CreatePurpose::Publish && (is_new || missed_changes) {
                transition::require_latest_people(&name);
            }
        });
        if gains_series {
            error::benchmark::has_series(&name.view()).report(PgLogLevel::NOTICE);
        }
    });

    if is_view {
        // The benchmark's tables record who was published, and must survive dropping the consent
        // view. So record no dependency on that view, and remove the one on an earlier consent
        // table.
        name.tables().for_each(side_table::release);
    } else if name.schema == consent.namespace() {
        for own_table in name.tables() {
            side_table::bind(own_table, consent.oid());
        }
    }
    tables
}

/// Empties a benchmark whose people get other ids. If somebody was published in the last 30 days,
/// nobody is for the next 30, because the benchmark cannot recognize that person.
fn forget_ids(name: &BenchmarkName) {
    // The new subjects may be companies, for example.
    SUBJECTS_ARE_USERS.set(name.required(""), None);
    cooldown::suppress_all_blocks(name);
    if cooldown::is_remembered(name) {
        cooldown::start_for_everybody(name);
        error::benchmark::other_subject(&name.view()).report(PgLogLevel::NOTICE);
    }
}

/// Returns the locks for creating the benchmark's triggers on `watched`, which block writers. For
/// an existing benchmark, it adds exclusive locks on the tables that lose their triggers, on the
/// two views and on `<name>_benchmark`.
pub fn locks(name: &BenchmarkName, watched: &[pg_sys::Oid]) -> SetupLocks {
    let locks = SetupLocks::default().block_writers(watched.iter().copied());
    if !name.is_owned_by(catalog::current_user()) {
        return locks;
    }

    let mut no_longer_watched = triggers::tables(name);
    no_longer_watched.retain(|table| !watched.contains(table));
    let replaced = ["", SOURCE, "benchmark"].map(|suffix| name.oid(suffix));
    locks
        .block_everybody(no_longer_watched)
        .block_everybody(replaced.into_iter().flatten())
}

/// Raises 42P07 if `<name>` or `<name>_source` exists and does not belong to a benchmark.
pub fn require_available(name: &BenchmarkName) {
    if name.oid("").is_some() && name.owner().is_none() {
        error::raise(error::benchmark::relation_exists(&name.view()));
    }
    let has = |column| name.has_column(SOURCE, column);
    if name.oid(SOURCE).is_some() && !(has("bucket") && has("dimensions")) {
        let source = name.sql("<source>");
        error::raise(error::benchmark::part_exists(&name.view(), &source));
    }
}

/// Returns the schema for an unqualified benchmark name. That is the consent table's schema if the
/// benchmark exists there or `community_core.side_schema` is unset, and that setting otherwise.
pub fn default_schema(name: &str, consent: &OpenRelation) -> String {
    let beside = BenchmarkName {
        schema: consent.namespace().to_owned(),
        table: name.to_owned(),
    };
    match beside.owner() {
        Some(_) => beside.schema,
        None => side_tables::schema_for(&Table::existing(consent.oid())),
    }
}

fn check(definition: &BenchmarkDefinition) {
    check_grouping(&definition.dimensions, definition.k);
    if definition.band < 1 {
        refuse("band", &definition.band, "1 or more");
    }
    check_range(definition.minimum, definition.maximum);

    // An infinite range has no rounding step. The stricter limit of 1e30 in `Grouping::check`
    // applies only to `benchmark_table` and `benchmark_once`.
    for (argument, limit) in [
        ("minimum", definition.minimum),
        ("maximum", definition.maximum),
    ] {
        if let Some(limit) = limit.filter(|limit| limit.is_infinite()) {
            refuse(argument, &limit, "a finite number");
        }
    }
}

/// Finds a table along the caller's search path.
fn find_table(name: &str) -> Option<pg_sys::Oid> {
    let find = "SELECT pg_catalog.to_regclass($1)::pg_catalog.oid";
    query::value(Unpinned(find), &[name.into()])
}

/// Returns the type in which to store the person ids of `column`. Raises an error unless they are
/// uuids, integers or texts.
pub fn id_type(consent: &OpenRelation, column: &str) -> IdType {
    let found = catalog::column(consent, column).type_oid;
    IdType::of(found).unwrap_or_else(|| {
        let table = catalog::qualified_name(consent);
        let found = catalog::type_name(found, -1);
        error::raise(error::benchmark::wrong_id_type(&table, column, &found))
    })
}

/// Refuses an id column with a nondeterministic collation, under which `Ann` can equal `ann`. The
/// benchmark compares ids by their bytes, and would miss a withdrawal under the other spelling.
fn require_one_spelling(relation: pg_sys::Oid, column: &str) {
    let find =
        "SELECT $1::regclass::text FROM pg_collation WHERE oid = $2 AND NOT collisdeterministic";
    let collation = catalog::columns::named(relation, column).map(|found| found.collation);
    if let Some(table) = query::value::<String>(find, &[relation.into(), collation.into()]) {
        error::raise(error::benchmark::nondeterministic_ids(&table, column));
    }
}

/// Returns the consent table, and then the other watched tables.
fn tables_with_consent_table(
    definition: &BenchmarkDefinition,
    consent: &OpenRelation,
    subject: &str,
    id_type: IdType,
) -> Vec<Watched> {
    let mut tables = watched(definition, consent, id_type);

    // A table has one set of triggers for each benchmark. With another id column, those of the
    // consent table would not report the person who withdraws.
    for listed in tables.extract_if(.., |table| table.oid == consent.oid()) {
        if listed.subject != subject {
            let wanted = format!("{subject} as the id column of the consent table");
            refuse(
                "watch",
                &format!("{}.{}", consent.name(), listed.subject),
                &wanted,
            );
        }
    }

    tables.insert(0, Watched::new(consent, subject, Holds::Consent));
    tables
}

/// Checks a consent view. Returns the watched tables, first those that the view reads.
fn tables_under_view(
    definition: &BenchmarkDefinition,
    view: &OpenRelation,
    id_type: IdType,
) -> Vec<Watched> {
    check::require_that(view.oid(), |check| consent::check_view(check, check.table));
    let read = rewrite::relations_of_view(view.oid());
    let mut tables = watched(definition, view, id_type);
    for (table, ties) in &definition.ties {
        tables.push(Watched::tied(&catalog::open((*table).into()), ties));
    }
    tables.sort_by_key(|table| !read.contains(&table.oid));
    if !tables.iter().any(|table| read.contains(&table.oid)) {
        error::raise(error::benchmark::unwatched_view(&catalog::qualified_name(
            view,
        )));
    }
    tables
}

/// Finds a table of `watch`. Tries the name as SQL reads it, and then quoted, so that `User` also
/// finds the table `"User"`.
fn find_watched(name: &str) -> Option<pg_sys::Oid> {
    let quoted = || {
        name.splitn(2, '.')
            .map(quote_ident)
            .collect::<Vec<_>>()
            .join(".")
    };
    find_table(name).or_else(|| find_table(&quoted()))
}

/// Returns the tables listed in `watch`. Raises an error if one is missing, or differs from
/// `consent` in its owner or its kind of person id.
fn watched(
    definition: &BenchmarkDefinition,
    consent: &OpenRelation,
    id_type: IdType,
) -> Vec<Watched> {
    let mut tables = Vec::new();
    for (name, subject) in definition.watch.iter().flatten() {
        let missing = || error::raise(error::benchmark::no_such_table(name));
        let table = catalog::open(find_watched(name).unwrap_or_else(missing));
        catalog::require_owner(&table);
        if catalog::owner(&table) != catalog::owner(consent) {
            let names = [&table, consent].map(catalog::qualified_name);
            error::raise(error::benchmark::other_owner(&names[0], &names[1]));
        }
        let found = catalog::column(&table, subject).type_oid;
        require_id(name, subject, found, id_type);

        let mut dimensions = definition.dimensions.iter();
        let holds = if dimensions.any(|column| catalog::has_column(&table, column)) {
            Holds::Group
        } else {
            Holds::Value
        };
        tables.push(Watched::new(&table, subject, holds));
    }
    tables
}

fn require_id(table: &str, column: &str, found: pg_sys::Oid, wanted: IdType) {
    if IdType::of(found) != Some(wanted) {
        require_type(table, column, found, wanted.oid());
    }
}

fn require_type(table: &str, column: &str, found: pg_sys::Oid, wanted: pg_sys::Oid) {
    if found != wanted {
        let [found, wanted] = [found, wanted].map(|oid| catalog::type_name(oid, -1));
        error::raise(error::benchmark::wrong_type(table, column, &found, &wanted));
    }
}

/// Requires that the source's `subject` is an id of `id_type`, `observed_at` a timestamp or date,
/// and `value` a number. `types` has them in this order.
fn require_source_types(types: &[pg_sys::Oid], name: &BenchmarkName, id_type: IdType) {
    let source = format!("the source of benchmark {}", name.view());
    require_id(&source, "subject", types[0], id_type);
    if ![pg_sys::TIMESTAMPOID, pg_sys::DATEOID].contains(&types[1]) {
        require_type(&source, "observed_at", types[1], pg_sys::TIMESTAMPTZOID);
    }
    let is_number = "SELECT typcategory = 'N' FROM pg_type WHERE oid = $1";
    if !query::is_true(is_number, &[types[2].into()]) {
        let found = catalog::type_name(types[2], -1);
        error::raise(error::benchmark::source_value_is_no_number(&source, &found));
    }
}

/// Drops a benchmark: its views, triggers and tables.
pub fn drop(name: &str) {
    let name = BenchmarkName::find(name);
    name.require_owner();
    locks(&name, &[])
        .block_everybody(name.tables().chain(name.own_consent_view()))
        .acquire();

    name.tables().for_each(side_table::release);
    predecessors::remember_dropped(&name, &[]);
    name.owner_switch().run(|| {
        triggers::drop_all(&name, |_| true);
        let definition = format!("{}_benchmark", name.table);
        stored_rules::forget_partner(&lookup::RelationName::new(&name.schema, &definition));

        query::execute_ddl(&name.sql("DROP VIEW IF EXISTS <view>, <source>"));
        if name.own_consent_view().is_some() {
            query::execute_ddl(&name.sql("DROP VIEW <consents>"));
        }
        query::execute_ddl(&name.sql(&format!("DROP TABLE IF EXISTS <{}>", TABLES.join(">, <"))));
    });
}

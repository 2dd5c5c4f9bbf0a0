//! The pair engine: (a, b) and (b, a) are one row, and a match exists exactly when both people said yes. This holds
//! even if they choose at the same moment.

mod canonical;
mod checks;
mod choice_rows;
mod existing_rows;
mod feature;
pub mod missing;
mod mutual_choice;
mod setup;
mod sides;
mod single_choice;
pub mod spec;

use crate::error::required;
use crate::pg::arguments::{Regclass, Texts};
use crate::pg::query::Snapshot;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

#[pg_extern]
fn create_canonical_pair(table: Option<Regclass>, a: Option<&str>, b: Option<&str>) {
    let _snapshot = Snapshot::PerQuery.enter();
    let table = required(table, "table").oid();
    let low = required(a, "a").to_owned();
    let high = required(b, "b").to_owned();
    canonical::create(table, &spec::CanonicalPair { low, high });
}

#[pg_extern]
fn create_mutual_choice(
    choices: Option<Regclass>,
    scope: Option<Texts>,
    chooser: Option<&str>,
    target: Option<&str>,
    choice: Option<&str>,
    matches: Option<Regclass>,
) {
    let _snapshot = Snapshot::PerQuery.enter();
    mutual_choice::create(&mutual_choice::MutualChoiceRequest {
        choices: required(choices, "choices").oid(),
        scope: required(scope, "scope").0,
        chooser: required(chooser, "chooser"),
        target: required(target, "target"),
        choice: required(choice, "choice"),
        matches: required(matches, "matches").oid(),
    });
}

#[pg_extern]
fn drop_canonical_pair(table: Option<Regclass>) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    canonical::remove(required(table, "table").oid())
}

#[pg_extern]
fn drop_mutual_choice(choices: Option<Regclass>) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    mutual_choice::remove(required(choices, "choices").oid())
}

#[pg_extern]
fn rebuild_mutual_choice(
    choices: Option<Regclass>,
    make_matches: default!(Option<bool>, "true"),
) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    let choices = required(choices, "choices").oid();
    let matching = if required(make_matches, "make_matches") {
        mutual_choice::Matching::All
    } else {
        mutual_choice::Matching::Nothing
    };
    mutual_choice::rebuild(choices, matching)
}

/// Row trigger of `create_canonical_pair`.
#[pg_trigger]
fn canonicalize_pair<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    let _snapshot = Snapshot::PerQuery.enter();
    Ok(canonical::sort(trigger))
}

/// Statement trigger of `create_mutual_choice`.
#[pg_trigger]
fn maintain_mutual_choice<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    let _snapshot = Snapshot::PerQuery.enter();
    choice_rows::maintain(trigger);
    Ok(None)
}

extension_sql_file!(
    "../../../sql/extension/pairs.sql",
    name = "pair_comments",
    requires = [
        create_canonical_pair,
        create_mutual_choice,
        drop_canonical_pair,
        drop_mutual_choice,
        rebuild_mutual_choice,
        canonicalize_pair,
        maintain_mutual_choice
    ]
);

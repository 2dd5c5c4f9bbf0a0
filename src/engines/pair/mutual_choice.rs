//! Creates mutual choices. Each call builds the side table anew from the choices, so that a second call repairs it.

use super::choice_rows::{Names, set_flags, source, upsert};
use super::setup::{
    as_owner, is_ordered, open, people, require_one_table, require_same_type, spec_of,
};
use super::spec::MutualChoice;
use crate::attachment::argument;
use crate::error::{self, pair as errors};
use crate::pg::catalog::{self, qualified_name, quote_ident, quote_literal, run, type_name};
use crate::pg::latest_snapshot;
use crate::pg::side_table::{self, SideTable};
use crate::pg::triggers::{create_statement_triggers, drop_triggers};
use crate::pg::unpinned::{self, Write};
use pgrx::PgRelation;
use pgrx::prelude::*;
use std::collections::BTreeSet;

/// The trigger function. The names of its triggers add the event.
const FUNCTION: &str = "maintain_mutual_choice";

pub struct Wanted<'a> {
    pub choices: pg_sys::Oid,
    pub scope: Vec<String>,
    pub chooser: &'a str,
    pub target: &'a str,
    pub choice: &'a str,
    pub matches: pg_sys::Oid,
}

pub fn create(wanted: &Wanted) {
    let (choices, matches) = (open(wanted.choices), open(wanted.matches));
    let owner = catalog::owner(&choices);
    if !catalog::is_owner(&matches, owner) {
        error::raise(error::not_owner(&qualified_name(&matches)));
    }
    require_one_table(&choices);
    let (low, high) = check(wanted, &choices, &matches);
    unpinned::warn(wanted.matches, Write::Insert);
    let former_side = former_side(&choices);
    let schema = choices.namespace();
    let choice = MutualChoice {
        schema: (matches.namespace() != schema).then(|| matches.namespace().to_owned()),
        matches: matches.name().to_owned(),
        low,
        high,
        chooser: wanted.chooser.to_owned(),
        target: wanted.target.to_owned(),
        choice: wanted.choice.to_owned(),
        scope: wanted.scope.clone(),
        match_scope: None,
        side_tables: [format!("{}_mutual", choices.name())],
    };
    let state = format!(
        "{}.{}",
        quote_ident(schema),
        quote_ident(&choice.side_tables[0])
    );
    let names = Names::new(&choice, &choices, state);
    // PostgreSQL refuses to alter a table that is open.
    drop((choices, matches));
    as_owner(owner, &[wanted.choices, wanted.matches], || {
        former_side.inspect(SideTable::drop_table);
        create_side_table(wanted.choices, &choice, &names);
        let argument = quote_literal(&argument::write(&choice));
        create_statement_triggers(&names.choices, FUNCTION, &argument);
        latest_snapshot::run(&upsert(
            &names,
            &source(&names, &names.choices, "true"),
            false,
        ));
    });
}

/// Builds the side table anew for the present types and values of the choices. Returns false if there is none.
pub fn rebuild(table: pg_sys::Oid, makes_matches: bool) -> bool {
    let choices = open(table);
    let (Some(choice), Some(side)) = (spec_of(&choices, FUNCTION), former_side(&choices)) else {
        return false;
    };
    let (names, owner) = (
        Names::new(&choice, &choices, side.name.clone()),
        catalog::owner(&choices),
    );
    drop(choices);
    crate::pg::keeper::as_owner(owner, || {
        side.drop_table();
        create_side_table(table, &choice, &names);
        let statement = if makes_matches { upsert } else { set_flags };
        latest_snapshot::run(&statement(
            &names,
            &source(&names, &names.choices, "true"),
            false,
        ));
    });
    true
}

/// Drops the triggers and the side table, and returns whether there were triggers.
pub fn remove(choices: pg_sys::Oid) -> bool {
    let side = former_side(&open(choices));
    let existed = drop_triggers(choices, FUNCTION);
    side.inspect(SideTable::drop_table);
    existed
}

/// Checks that the tables fit, and returns the columns of a pair in the matches, the lower first.
fn check(wanted: &Wanted, choices: &PgRelation, matches: &PgRelation) -> (String, String) {
    let (name, matches_name) = (qualified_name(choices), qualified_name(matches));
    let (chooser, target, less) = people(choices, wanted.chooser, wanted.target);
    let choice = catalog::column(choices, wanted.choice);
    if choice.type_oid != pg_sys::BOOLOID {
        let type_name = type_name(choice.type_oid, choice.type_mod);
        error::raise(errors::not_a_choice(&name, &choice.name, &type_name));
    }
    let scope: BTreeSet<_> = wanted.scope.iter().cloned().collect();
    let mut key = scope.clone();
    key.extend([chooser.name.clone(), target.name.clone()]);
    for column in &key {
        if !catalog::column(choices, column).not_null {
            error::raise(errors::nullable(&name, column));
        }
    }
    if !unique_keys(choices).contains(&key) {
        let columns: Vec<_> = key.iter().map(|column| quote_ident(column)).collect();
        error::raise(errors::no_unique_key(&name, &columns.join(", ")));
    }
    for column in &scope {
        let (here, there) = (
            catalog::column(choices, column),
            catalog::column(matches, column),
        );
        require_same_type((&name, &here), (&matches_name, &there));
    }
    for key in unique_keys(matches) {
        let pair: Vec<_> = key.difference(&scope).collect();
        let [a, b] = pair[..] else { continue };
        let is_person = |name: &&String| {
            let column = catalog::column(matches, name);
            (column.type_oid, column.collation) == (chooser.type_oid, chooser.collation)
        };
        if !key.is_superset(&scope) || !pair.iter().all(is_person) {
            continue;
        }
        for (low, high) in [(a, b), (b, a)] {
            if is_ordered(&matches_name, low, high, &less) {
                return (low.clone(), high.clone());
            }
        }
    }
    error::raise(errors::no_pair(&matches_name, &wanted.scope.join(", ")))
}

/// The columns of each unique key that ON CONFLICT can name.
fn unique_keys(table: &PgRelation) -> Vec<BTreeSet<String>> {
    let keys = catalog::values::<Vec<String>>(
        "SELECT array_agg(a.attname::text) FROM pg_index AS i
         JOIN pg_attribute AS a ON a.attrelid = i.indrelid AND a.attnum = ANY ((i.indkey::int2[])[:i.indnkeyatts - 1])
         WHERE i.indrelid = $1 AND i.indisunique AND i.indisvalid AND i.indimmediate AND i.indpred IS NULL AND i.indexprs IS NULL
         GROUP BY i.indexrelid ORDER BY i.indexrelid",
        &[table.oid().into()],
    );
    keys.into_iter().map(BTreeSet::from_iter).collect()
}

/// Returns the side table that the triggers on the choices use, if there are any.
fn former_side(choices: &PgRelation) -> Option<SideTable> {
    let [side] = spec_of::<MutualChoice>(choices, FUNCTION)?.side_tables;
    side_table::find(choices.oid(), &side)
}

const SIDE_COMMENT: &str = "The choices of each pair, while one of the two says yes. Maintained by community_core.create_mutual_choice.";

/// Only its owner may read the side table: it says who chose whom.
fn create_side_table(choices: pg_sys::Oid, choice: &MutualChoice, names: &Names) {
    let [side] = &choice.side_tables;
    // It may have outlived its triggers, which go with the extension. After a restore, only its comment identifies it.
    let is_ours = |side: &SideTable| {
        let comment = "SELECT obj_description($1, 'pg_class')";
        let is_used_by = |other: &side_table::Named| {
            other.table != choices && other.found.as_ref().is_some_and(|its| its.oid == side.oid)
        };
        side.is_bound
            || catalog::values::<String>(comment, &[side.oid.into()]) == [SIDE_COMMENT]
                && !side_table::all().iter().any(is_used_by)
    };
    if let Some(former) = side_table::find(choices, side).filter(is_ours) {
        former.drop_table();
    }
    let state = &names.state;
    let columns = names.key_of_choice().into_iter().zip(&names.key);
    let columns: Vec<_> = columns
        .map(|(from, to)| format!("{from} AS {to}"))
        .collect();
    run(&format!(
        "CREATE TABLE {state} AS SELECT {}, true AS low_yes, true AS high_yes FROM {} AS c WITH NO DATA;
         ALTER TABLE {state} ADD PRIMARY KEY ({}), ENABLE ROW LEVEL SECURITY;
         REVOKE ALL ON {state} FROM PUBLIC, anon, authenticated, service_role;
         COMMENT ON TABLE {state} IS '{SIDE_COMMENT}'",
        columns.join(", "),
        names.choices,
        names.key.join(", "),
    ));
    if let Some(side) = side_table::find(choices, side) {
        side_table::bind(side.oid, choices);
    }
}

//! Creates and drops the triggers of `create_value_rules`. A sentence is the caller's error message
//! for a CHECK constraint, such as `until must be after since`.

use super::quota_settings;
use super::rule::ValueRule;
use super::spec::{Quota, Sentences, ValueRules};
use crate::attachment::locks::SetupLocks;
use crate::attachment::{check, store};
use crate::error;
use crate::pg::arguments::Document;
use crate::pg::catalog::{self, qualified_name};
use pgrx::PgRelation;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

type TextMap = BTreeMap<String, String>;

pub fn parse_text_map(document: Option<Document>, argument: &str) -> TextMap {
    serde_json::from_value(error::required(document, argument).0)
        .unwrap_or_else(|_| error::raise(error::input::not_texts(argument)))
}

pub fn attach(table: Oid, columns: TextMap, sentences: TextMap, quota: Option<String>) {
    catalog::require_own_table(table);

    for rule in columns.values() {
        // Called only to raise an error for an unknown rule, such as `emial`.
        ValueRule::parse(rule);
    }
    let rules = ValueRules {
        columns,
        dropped: Vec::new(),
    };
    check::require_valid(table, &rules);
    let sentences = by_column(&catalog::open(table), sentences);

    let mut locks = SetupLocks::default().for_write(table, &rules);
    if quota.is_none() {
        locks = locks.for_removal(table, &Quota::default());
    }
    locks.acquire();

    store::write(table, &rules);
    store::write(table, &sentences);

    let Some(quota) = quota else {
        return store::remove(table, &Quota::default());
    };
    // Called only to raise an error for an unknown quota name.
    quota_settings::limit(&quota);
    let quota = Quota { quota };
    check::require_valid(table, &quota);
    store::write(table, &quota);
}

/// Groups the sentences by their first word, and raises an error if that is not a column.
///
/// The constraint names are not checked: when a module is installed on an existing table, its
/// constraints are added after this call.
fn by_column(table: &PgRelation, sentences: TextMap) -> Sentences {
    let mut spec = Sentences::default();
    for (constraint, sentence) in sentences {
        let parts = sentence
            .split_once(' ')
            .filter(|(column, _)| catalog::has_column(table, column));
        let Some((column, requirement)) = parts else {
            error::raise(error::input::invalid_sentence(
                &constraint,
                &qualified_name(table),
            ));
        };
        spec.columns
            .entry(column.to_owned())
            .or_default()
            .insert(constraint, requirement.to_owned());
    }
    spec
}

pub fn detach(table: Oid) {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &ValueRules::default())
        .for_removal(table, &Sentences::default())
        .for_removal(table, &Quota::default())
        .acquire();

    store::remove(table, &ValueRules::default());
    store::remove(table, &Sentences::default());
    store::remove(table, &Quota::default());
}

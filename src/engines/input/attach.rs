//! Creates and drops the triggers of value rules and quotas.

use super::rule::Rule;
use super::{checks, quota, quota_settings, values};
use crate::attachment::argument;
use crate::error;
use crate::pg::arguments::{Document, Regclass};
use crate::pg::catalog::{self, qualified_name, quote_literal};
use crate::pg::value::Field;
use pgrx::PgRelation;
use std::collections::BTreeMap;

type Texts = BTreeMap<String, String>;

pub fn texts(document: Option<Document>, argument: &str) -> Texts {
    serde_json::from_value(error::required(document, argument).0)
        .unwrap_or_else(|_| error::raise(error::input::not_texts(argument)))
}

fn own(table: Regclass) -> PgRelation {
    let table = catalog::open(table.oid());
    catalog::require_owner(&table);
    table
}

pub fn attach(table: Regclass, columns: Texts, sentences: Texts, quota: Option<String>) {
    let table = own(table);
    let name = qualified_name(&table);
    for (column, rule) in &columns {
        if !Rule::parse(rule).fits(Field::of(&catalog::column(&table, column)).family()) {
            error::raise(error::input::wrong_type(column, rule));
        }
    }
    let before = format!("BEFORE INSERT OR UPDATE ON {name} FOR EACH ROW");
    let after =
        format!("AFTER INSERT ON {name} REFERENCING NEW TABLE AS new_rows FOR EACH STATEMENT");
    let rules = (!columns.is_empty()).then(|| argument::write(&values::Spec { columns }));
    let sentences = Some(argument::write(&by_column(&table, sentences)));
    let quota = quota.map(|quota| {
        // Both raise an error for what does not exist.
        quota_settings::limit(&quota);
        quota::usage_beside(&table);
        argument::write(&quota::Spec { quota })
    });
    drop(table);
    for (trigger, event, function, argument) in [
        (values::TRIGGER, &before, "apply_value_rules", rules),
        (checks::TRIGGER, &before, "explain_checks", sentences),
        (quota::TRIGGER, &after, "count_quota", quota),
    ] {
        match argument {
            Some(argument) => catalog::run(&format!(
                "CREATE OR REPLACE TRIGGER {trigger} {event} EXECUTE FUNCTION community_core.{function}({})",
                quote_literal(&argument)
            )),
            None => drop_trigger(trigger, &name),
        }
    }
}

/// Files each sentence under the column that it begins with. An adopted table gets its constraints later, so a
/// constraint may be missing.
fn by_column(table: &PgRelation, sentences: Texts) -> checks::Spec {
    let mut spec = checks::Spec::default();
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

pub fn detach(table: Regclass) {
    let name = qualified_name(&own(table));
    for trigger in [values::TRIGGER, checks::TRIGGER, quota::TRIGGER] {
        drop_trigger(trigger, &name);
    }
}

fn drop_trigger(trigger: &str, table: &str) {
    catalog::run(&format!("DROP TRIGGER IF EXISTS {trigger} ON {table}"));
}

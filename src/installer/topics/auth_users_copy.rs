//! Provides an empty copy of `auth.users` for a trial installation, which runs a module's SQL in a
//! scratch schema and rolls back. Creating foreign keys and triggers on the real table would lock
//! it and block sign-ins.

use crate::installer::compare::describe::SchemaDescription;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::run;
use crate::pg::catalog;

const REAL: &str = "auth.users";
const SCHEMA: &str = r#""community_core accounts""#;

/// Creates the copy, if `auth.users` exists. The trial's rollback drops it.
pub fn create() {
    if catalog::find_named(c"auth", c"users").is_some() {
        run(&format!("CREATE SCHEMA {SCHEMA}"), &[]);
        run(
            &format!("CREATE TABLE {SCHEMA}.users (LIKE {REAL}, PRIMARY KEY (id))"),
            &[],
        );
    }
}

/// Points the foreign keys and triggers of a module's SQL file at the copy. Queries still read the
/// real table, which blocks nobody.
pub fn redirect_to_copy(topic: &str) -> String {
    let replace = |text: &str, word: &str| {
        text.replace(&format!("{word} {REAL}"), &format!("{word} {SCHEMA}.users"))
    };
    replace(&replace(topic, "REFERENCES"), " ON")
}

/// Replaces the copy's name with `auth.users` in the description of the scratch schema, so that it
/// can be compared with the real schema.
pub fn restore_real_name(description: &mut SchemaDescription) {
    let copy = format!("{SCHEMA}.users");
    for (key, definition) in &mut description.facts {
        key.relation = key.relation.replace(&copy, REAL);
        *definition = definition.replace(&copy, REAL);
    }

    // A description lists triggers by table name. The name has just changed, so sort them again.
    for facts in description
        .facts
        .chunk_by_mut(|(one, _), (next, _)| one.kind == next.kind)
    {
        if matches!(
            facts[0].0.kind,
            ObjectKind::Trigger | ObjectKind::TriggerState
        ) {
            facts.sort_by(|(one, _), (other, _)| one.relation.cmp(&other.relation));
        }
    }
}

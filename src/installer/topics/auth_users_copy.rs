//! A copy of `auth.users` without rows, for rehearsals. Foreign keys and triggers on the real table would block sign-ins.

use crate::installer::compare::describe::SchemaDescription;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::run;
use crate::pg::catalog;

const REAL: &str = "auth.users";
const SCHEMA: &str = r#""community_core accounts""#;

/// Creates the copy. The rehearsal's rollback drops it.
pub fn create() {
    if catalog::find_named(c"auth", c"users").is_some() {
        run(&format!("CREATE SCHEMA {SCHEMA}"), &[]);
        run(
            &format!("CREATE TABLE {SCHEMA}.users (LIKE {REAL}, PRIMARY KEY (id))"),
            &[],
        );
    }
}

/// Points the foreign keys and triggers of a topic file at the copy. Reading the real table blocks nobody.
pub fn redirect_to_copy(topic: &str) -> String {
    let replace = |text: &str, word: &str| {
        text.replace(&format!("{word} {REAL}"), &format!("{word} {SCHEMA}.users"))
    };
    replace(&replace(topic, "REFERENCES"), " ON")
}

/// Gives the facts of a rehearsal the name of the real table.
pub fn restore_real_name(description: &mut SchemaDescription) {
    let copy = format!("{SCHEMA}.users");
    for (key, definition) in &mut description.facts {
        key.relation = key.relation.replace(&copy, REAL);
        *definition = definition.replace(&copy, REAL);
    }
    // Triggers are ordered by the name of their table.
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

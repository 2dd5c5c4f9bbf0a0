//! Builds the statements that create or drop the object of a fact. Names resolve in the module's schema.

use crate::installer::compare::describe::FactKey;
use crate::installer::compare::difference::Difference;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::value_list;
use crate::pg::catalog::quote_ident;

/// The statement that ends a difference; None where running the topic files does it, or nothing can.
pub fn mend(difference: &Difference) -> Option<String> {
    let key = &difference.key;
    let (relation, name) = (qualified(&key.relation), quote_ident(&key.name));
    let definition = difference.expected.as_deref().unwrap_or_default();
    let actual = difference.actual.as_deref().unwrap_or_default();
    Some(match (key.kind, difference.what) {
        (ObjectKind::Constraint, "missing") => {
            format!("ALTER TABLE {relation} ADD CONSTRAINT {name} {definition}")
        }
        (ObjectKind::Constraint, _) => format!(
            "ALTER TABLE {relation} DROP CONSTRAINT {name}, ADD CONSTRAINT {name} {}",
            value_list::merged(actual, definition)
        ),
        (ObjectKind::EnumType, "changed") => {
            let labels = definition
                .split(", ")
                .filter(|label| !actual.contains(label));
            labels
                .map(|label| format!("ALTER TYPE {name} ADD VALUE {label};"))
                .collect()
        }
        (ObjectKind::Index, "missing") => definition.to_owned(),
        (ObjectKind::Index, _) => format!("DROP INDEX {name}; {definition}"),
        (ObjectKind::NotNull, _) => format!("ALTER TABLE {relation} ALTER {name} SET NOT NULL"),
        (ObjectKind::Default, _) => set_default(key, definition)?,
        (ObjectKind::TriggerState, _) => {
            let state = match definition {
                "enabled" => "ENABLE",
                "disabled" => "DISABLE",
                "replica" => "ENABLE REPLICA",
                _ => "ENABLE ALWAYS",
            };
            format!("ALTER TABLE {relation} {state} TRIGGER {name}")
        }
        (ObjectKind::Table, "changed") if actual.contains("forced") => {
            format!("ALTER TABLE {relation} NO FORCE ROW LEVEL SECURITY")
        }
        (ObjectKind::Grant, "missing") => {
            format!(
                "GRANT {} ON TABLE {relation} TO {}",
                privilege(&key.name),
                role(&key.name)
            )
        }
        (ObjectKind::FunctionGrant, "missing") => format!(
            "GRANT EXECUTE ON ROUTINE {} TO {}",
            callable(&key.relation),
            role(&key.name)
        ),
        (ObjectKind::RowSecurity, "missing") => {
            format!("ALTER TABLE {relation} ENABLE ROW LEVEL SECURITY")
        }
        (ObjectKind::ReplicaIdentity, _) => format!("ALTER TABLE {relation} REPLICA IDENTITY FULL"),
        _ => return None,
    })
}

/// Returns None for a generated or identity column.
pub fn set_default(key: &FactKey, definition: &str) -> Option<String> {
    let (relation, name) = (qualified(&key.relation), quote_ident(&key.name));
    let is_expression = !definition.starts_with("stored ") && !definition.starts_with("identity ");
    is_expression.then(|| format!("ALTER TABLE {relation} ALTER {name} SET DEFAULT {definition}"))
}

/// The statement that drops what a fact describes; None where it goes with something else.
pub fn removal(key: &FactKey, definition: &str) -> Option<String> {
    let (relation, name) = (qualified(&key.relation), quote_ident(&key.name));
    let change = |change: &str| format!("ALTER TABLE {relation} {change}");
    Some(match key.kind {
        ObjectKind::Trigger if key.relation.contains('.') => {
            let function = function_of_outer_trigger(key, definition)?;
            format!("DROP FUNCTION IF EXISTS {function}() CASCADE")
        }
        ObjectKind::Trigger => format!("DROP TRIGGER {name} ON {relation}"),
        ObjectKind::Policy => format!("DROP POLICY {name} ON {relation}"),
        ObjectKind::View => format!("DROP VIEW {relation}"),
        ObjectKind::Function => format!("DROP ROUTINE IF EXISTS {}", callable(&key.name)),
        ObjectKind::EnumType => format!("DROP TYPE {name}"),
        ObjectKind::Index => format!("DROP INDEX IF EXISTS {name}"),
        ObjectKind::Constraint => change(&format!("DROP CONSTRAINT IF EXISTS {name}")),
        ObjectKind::Column => change(&format!("DROP COLUMN {name}")),
        ObjectKind::NotNull => change(&format!("ALTER {name} DROP NOT NULL")),
        ObjectKind::Default if definition.starts_with("stored ") => {
            change(&format!("DROP COLUMN {name}"))
        }
        ObjectKind::Default if definition.starts_with("identity ") => return None,
        ObjectKind::Default => change(&format!("ALTER {name} DROP DEFAULT")),
        ObjectKind::RowSecurity => change("DISABLE ROW LEVEL SECURITY"),
        ObjectKind::ReplicaIdentity => change("REPLICA IDENTITY DEFAULT"),
        ObjectKind::Grant => format!(
            "REVOKE {} ON TABLE {relation} FROM {}",
            privilege(&key.name),
            role(&key.name)
        ),
        _ => return None,
    })
}

/// Returns the function of a trigger on a table outside the schema. Only with that function can the module's owner drop it.
pub fn function_of_outer_trigger<'a>(key: &FactKey, definition: &'a str) -> Option<&'a str> {
    let is_outer = key.kind == ObjectKind::Trigger && key.relation.contains('.');
    let (_, call) = definition
        .rsplit_once("EXECUTE FUNCTION ")
        .filter(|_| is_outer)?;
    call.split('(').next()
}

/// A table outside the schema is named as PostgreSQL wrote it, `auth.users`, quoted already.
pub fn qualified(relation: &str) -> String {
    if relation.contains('.') {
        relation.to_owned()
    } else {
        quote_ident(relation)
    }
}

/// `f(user_id uuid)` as a description names it, with the name quoted for use in a statement.
pub fn callable(signature: &str) -> String {
    match signature.split_once('(') {
        Some((name, arguments)) => format!("{}({arguments}", quote_ident(name)),
        None => quote_ident(signature),
    }
}

/// `SELECT` in `SELECT to anon`, and `UPDATE (name)` in `UPDATE (name) to anon`.
fn privilege(grant: &str) -> &str {
    let privilege = grant
        .rsplit_once(" to ")
        .map_or(grant, |(privilege, _)| privilege);
    privilege.trim_end_matches(" with grant option")
}

fn role(grant: &str) -> String {
    match grant.rsplit_once(" to ") {
        Some((_, "PUBLIC")) | None => "PUBLIC".to_owned(),
        Some((_, role)) => quote_ident(role),
    }
}

//! Builds the statements that create or drop the object of a fact. Names resolve in the module's schema.

use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::{Deviation, Difference};
use crate::installer::compare::facts::{DefaultFact, Grant};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::value_list;
use crate::pg::catalog::quote_ident;

/// The statement that ends a difference; None where running the topic files does it, or nothing can.
pub fn repair(difference: &Difference) -> Option<String> {
    let key = &difference.key;
    let relation = qualified(&key.relation);
    let name = quote_ident(&key.name);
    let definition = difference.expected.as_deref().unwrap_or_default();
    let actual = difference.actual.as_deref().unwrap_or_default();
    Some(match (key.kind, difference.what) {
        (ObjectKind::Constraint, Deviation::Missing) => {
            format!("ALTER TABLE {relation} ADD CONSTRAINT {name} {definition}")
        }
        (ObjectKind::Constraint, _) => format!(
            "ALTER TABLE {relation} DROP CONSTRAINT {name}, ADD CONSTRAINT {name} {}",
            value_list::merged(actual, definition)
        ),
        (ObjectKind::EnumType, Deviation::Changed) => {
            let labels = definition
                .split(", ")
                .filter(|label| !actual.contains(label));
            labels
                .map(|label| format!("ALTER TYPE {name} ADD VALUE {label};"))
                .collect()
        }
        (ObjectKind::Index, Deviation::Missing) => definition.to_owned(),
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
        (ObjectKind::Table, Deviation::Changed) => {
            format!("ALTER TABLE {relation} NO FORCE ROW LEVEL SECURITY")
        }
        (ObjectKind::Grant | ObjectKind::FunctionGrant, Deviation::Missing) => grant(key),
        (ObjectKind::RowSecurity, Deviation::Missing) => {
            format!("ALTER TABLE {relation} ENABLE ROW LEVEL SECURITY")
        }
        (ObjectKind::ReplicaIdentity, _) => format!("ALTER TABLE {relation} REPLICA IDENTITY FULL"),
        _ => return None,
    })
}

/// Returns None for a generated or identity column.
pub fn set_default(key: &FactKey, definition: &str) -> Option<String> {
    let relation = qualified(&key.relation);
    let name = quote_ident(&key.name);
    let expression = DefaultFact::decode(definition).expression()?;
    Some(format!(
        "ALTER TABLE {relation} ALTER {name} SET DEFAULT {expression}"
    ))
}

/// The statement that drops what a fact describes; None where it goes with something else.
pub fn removal(key: &FactKey, definition: &str) -> Option<String> {
    let relation = qualified(&key.relation);
    let name = quote_ident(&key.name);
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
        ObjectKind::Default => match DefaultFact::decode(definition) {
            DefaultFact::Generated(_) => change(&format!("DROP COLUMN {name}")),
            DefaultFact::Identity => return None,
            DefaultFact::Expression(_) => change(&format!("ALTER {name} DROP DEFAULT")),
        },
        ObjectKind::RowSecurity => change("DISABLE ROW LEVEL SECURITY"),
        ObjectKind::ReplicaIdentity => change("REPLICA IDENTITY DEFAULT"),
        ObjectKind::Grant | ObjectKind::FunctionGrant => format!(
            "REVOKE {} FROM {}",
            privilege_on_object(key),
            Grant::decode(&key.name).role
        ),
        _ => return None,
    })
}

/// As [`removal`], but keeps the grants on single columns that `kept` has. PostgreSQL revokes them with that on the table.
pub fn removal_keeping(
    key: &FactKey,
    definition: &str,
    kept: &SchemaDescription,
) -> Option<String> {
    let mut statements = vec![removal(key, definition)?];
    let revoked = Grant::decode(&key.name);
    if key.kind == ObjectKind::Grant && revoked.column.is_none() {
        let lost = kept.of_kind(ObjectKind::Grant).filter(|(other, _)| {
            let Grant {
                privilege,
                column,
                role,
            } = Grant::decode(&other.name);
            other.relation == key.relation
                && column.is_some()
                && (privilege, role) == (revoked.privilege, revoked.role)
        });
        statements.extend(lost.map(|(other, _)| grant(other)));
    }
    Some(statements.join("; "))
}

/// Returns the function of a trigger on a table outside the schema. Only with that function can the module's owner drop it.
pub fn function_of_outer_trigger<'a>(key: &FactKey, definition: &'a str) -> Option<&'a str> {
    let is_outer = key.kind == ObjectKind::Trigger && key.relation.contains('.');
    if !is_outer {
        return None;
    }
    let (_, call) = definition.rsplit_once("EXECUTE FUNCTION ")?;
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

fn grant(key: &FactKey) -> String {
    format!(
        "GRANT {} TO {}",
        privilege_on_object(key),
        Grant::decode(&key.name).role
    )
}

/// Returns the privilege and the object of a grant, as GRANT and REVOKE write them.
fn privilege_on_object(key: &FactKey) -> String {
    let Grant {
        privilege, column, ..
    } = Grant::decode(&key.name);
    let object = match key.kind {
        ObjectKind::FunctionGrant => format!("ROUTINE {}", callable(&key.relation)),
        _ => format!("TABLE {}", qualified(&key.relation)),
    };
    format!("{privilege} {} ON {object}", column.unwrap_or_default())
}

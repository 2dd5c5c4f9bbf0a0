//! Builds the statements that repair or drop one object of a module, such as a constraint or a
//! grant. They use unqualified names, so run them with the module's schemas on the search path.

use super::describe::{FactKey, SchemaDescription};
use super::difference::{Deviation, Difference};
use super::facts::{DefaultFact, Grant};
use super::kind::ObjectKind;
use super::value_list;
use crate::pg::catalog::quote_ident;

/// Returns the statement that gives an object its expected definition. Returns `None` if the
/// module's own SQL does that, as for a function, or if nothing does, as for a column's type.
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

/// Returns the ALTER TABLE that sets a column's default, or `None` for a generated or identity
/// column.
pub fn set_default(key: &FactKey, definition: &str) -> Option<String> {
    let relation = qualified(&key.relation);
    let name = quote_ident(&key.name);
    let expression = DefaultFact::decode(definition).expression()?;
    Some(format!(
        "ALTER TABLE {relation} ALTER {name} SET DEFAULT {expression}"
    ))
}

/// Returns the statement that drops the object. Returns `None` for a table, and for what is only
/// dropped with another object, such as a column's identity or a trigger's enabled state.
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
        ObjectKind::ReplicaIdentity => change("REPLICA IDENTITY DEFAULT"),
        ObjectKind::Grant | ObjectKind::FunctionGrant => format!(
            "REVOKE {} FROM {}",
            privilege_on_object(key),
            Grant::decode(&key.name).role
        ),
        _ => return None,
    })
}

/// Returns the statements that drop the object. Revoking a privilege on a table also revokes it on
/// each column, so the column grants that are in `kept` are then granted again.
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

/// Returns the function of a trigger on a table outside the module's schemas, such as `auth.users`.
/// DROP TRIGGER requires owning that table, so the module's owner drops the function with CASCADE.
pub fn function_of_outer_trigger<'a>(key: &FactKey, definition: &'a str) -> Option<&'a str> {
    let is_outer = key.kind == ObjectKind::Trigger && key.relation.contains('.');
    if !is_outer {
        return None;
    }
    let (_, call) = definition.rsplit_once("EXECUTE FUNCTION ")?;
    call.split('(').next()
}

/// Quotes a relation's name. A name with a dot, such as `auth.users`, is returned unchanged,
/// because PostgreSQL printed it with its schema and any necessary quotes.
pub fn qualified(relation: &str) -> String {
    if relation.contains('.') {
        relation.to_owned()
    } else {
        quote_ident(relation)
    }
}

/// Quotes the function's name in a signature such as `f(user_id uuid)`, if necessary.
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

/// Returns the middle of a GRANT or REVOKE, such as `UPDATE (title) ON TABLE posts`.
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

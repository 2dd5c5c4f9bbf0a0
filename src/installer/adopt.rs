//! Adopts tables that existed before a module, with their rows. Roles keep their access to them, and removing the
//! module takes its rules off them. Added columns go only together with the module's data.

use super::describe::{Description, Key};
use super::kind::Kind;
use super::registry::{Origin, objects, run};
use crate::error;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::subtransaction::{attempt, message};
use pgrx::prelude::*;
use std::collections::HashSet;

/// A trigger that maintains `updated_at`. The application's own trigger of this name takes its place.
const UPDATED_AT: &str = "_set_updated_at";

/// The tables of the module in `schema` that were there before it, as they were.
pub struct Former {
    pub facts: Description,
    /// Tables that this installation adopts.
    pub adopted: Vec<String>,
}

impl Former {
    /// Returns the tables that were adopted so far.
    pub fn recorded(schema: &str) -> Former {
        Former {
            facts: objects(schema, Origin::Before),
            adopted: Vec::new(),
        }
    }

    /// Finds the tables to adopt, or raises an error that names everything that is in the way.
    pub fn of(
        schema: &str,
        expected: &Description,
        found: &Description,
        untouched: &HashSet<Key>,
    ) -> Former {
        let (made, kept) = (
            objects(schema, Origin::Module),
            objects(schema, Origin::Kept),
        );
        let mut facts = objects(schema, Origin::Before);
        let ours: HashSet<Key> = [&made, &kept, &facts]
            .into_iter()
            .flat_map(|known| known.facts.iter().map(|(key, _)| key.clone()))
            .collect();
        let obstacles = obstacles(expected, found, &ours, untouched);
        if let Some((code, _)) = obstacles.first() {
            let all: Vec<_> = obstacles.iter().map(|(_, text)| text.as_str()).collect();
            error::raise(error::module::obstacles(*code, schema, &all));
        }
        let wanted = expected.index();
        let tables = found
            .of_kind(Kind::Table)
            .filter(|(key, _)| wanted.contains_key(key) && !ours.contains(key));
        let adopted: Vec<String> = tables.map(|(key, _)| key.relation.clone()).collect();
        let theirs = found
            .facts
            .iter()
            .filter(|(key, _)| adopted.contains(&key.relation));
        facts.facts.extend(theirs.cloned());
        Former { facts, adopted }
    }

    /// Returns `expected` without an adopted table's own triggers and the objects that it defines differently.
    pub fn without_theirs(&self, expected: Description) -> Description {
        let theirs = self.facts.index();
        let is_theirs = |key: &Key, definition: &str| match key.kind {
            Kind::Table | Kind::Default | Kind::Constraint | Kind::Index => {
                theirs.get(key).is_some_and(|found| *found != definition)
            }
            Kind::Trigger => theirs.contains_key(key),
            _ => false,
        };
        let facts = expected.facts.into_iter();
        Description {
            facts: facts
                .filter(|(key, definition)| !is_theirs(key, definition))
                .collect(),
        }
    }
}

/// Drops the objects that `superseded.sql` lists. Returns the statements that create them again.
pub fn supersede(module: &str, schema: &str) -> Description {
    let query = include_str!("superseded.sql");
    let facts = catalog::rows(query, &[module.into(), schema.into()], Key::read);
    for (key, _) in &facts {
        notice!("module {module} replaces {} until it is removed", key.name);
        run(&format!("DROP {}", key.name), &[]);
    }
    Description { facts }
}

/// Creates again what [`supersede`] dropped. The application may have dropped what an object needs.
pub fn restore_superseded(schema: &str) {
    for (key, definition) in objects(schema, Origin::Before).of_kind(Kind::Superseded) {
        if let Err(failure) = attempt(|| run(definition, &[])) {
            warning!("{} is not restored: {}", key.name, message(&failure));
        }
    }
}

/// Returns what is in the way of the module, each with its SQLSTATE.
fn obstacles(
    expected: &Description,
    found: &Description,
    ours: &HashSet<Key>,
    untouched: &HashSet<Key>,
) -> Vec<(PgSqlErrorCode, String)> {
    let there = found.index();
    let relation = |kind: Kind, key: &Key| {
        there
            .get(&Key {
                kind,
                ..key.clone()
            })
            .copied()
    };
    let mut obstacles = Vec::new();
    for (key, wanted) in &expected.facts {
        let name = if key.name.is_empty() {
            &key.relation
        } else {
            &key.name
        };
        let obstacle = match (key.kind, there.get(key)) {
            _ if untouched.contains(key) => continue,
            (Kind::Table, _) if relation(Kind::View, key).is_some() => (
                PgSqlErrorCode::ERRCODE_WRONG_OBJECT_TYPE,
                format!("{name} is a view, not a table"),
            ),
            (Kind::Table, Some(found)) if found.contains("owned by another") => (
                PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE,
                format!("table {name} belongs to another role"),
            ),
            (Kind::Column, Some(found)) if found != wanted => (
                PgSqlErrorCode::ERRCODE_DATATYPE_MISMATCH,
                format!(
                    "column {name} of table {} has type {found}, not {wanted}",
                    key.relation
                ),
            ),
            (Kind::View, _) if relation(Kind::Table, key).is_some() => (
                PgSqlErrorCode::ERRCODE_WRONG_OBJECT_TYPE,
                format!("{name} is a table, not a view"),
            ),
            (Kind::Trigger, Some(_)) if name.ends_with(UPDATED_AT) => continue,
            (kind @ (Kind::Function | Kind::View | Kind::Policy | Kind::Trigger), Some(_))
                if !ours.contains(key) =>
            {
                (
                    PgSqlErrorCode::ERRCODE_DUPLICATE_OBJECT,
                    format!("a {kind} {name} exists"),
                )
            }
            _ => continue,
        };
        obstacles.push(obstacle);
    }
    obstacles
}

/// Raises an error if the current role cannot create objects in `schema`, or if another ordinary role can.
/// Otherwise another role's functions and operators could run with its rights.
pub fn require_own_schema(schema: &str) {
    let refused = catalog::values::<String>(
        "SELECT format(CASE WHEN can_create THEN 'role %2$I can create objects in schema %1$I'
                            ELSE 'role %3$I cannot create objects in schema %1$I' END, n.nspname, r.rolname, current_user)
         FROM pg_namespace n
         CROSS JOIN LATERAL (SELECT has_schema_privilege(n.oid, 'CREATE') AND has_schema_privilege(n.oid, 'USAGE')) AS own (can_create)
         LEFT JOIN LATERAL (SELECT n.nspowner UNION SELECT grantee FROM aclexplode(n.nspacl) WHERE privilege_type = 'CREATE') AS other (role) ON true
         LEFT JOIN (SELECT oid, rolname, rolsuper FROM pg_roles UNION ALL SELECT 0, 'public', false) AS r ON r.oid = other.role
         WHERE n.nspname IN ($1, $1 || '_private')
           AND (NOT can_create OR NOT rolsuper AND r.oid <> current_user::regrole AND r.rolname <> 'pg_database_owner')
         ORDER BY can_create, r.rolname LIMIT 1",
        &[schema.into()],
    );
    if let Some(reason) = refused.first() {
        error::raise(error::module::shared_schema(schema, reason));
    }
}

/// Gives an adopted table the columns and the keys that later statements need.
pub fn complete(table: &str, expected: &Description, repairs: &[Key]) {
    let missing = repairs.iter().filter(|key| key.relation == table);
    for key in missing.clone().filter(|key| key.kind == Kind::Column) {
        let fact = |kind: Kind| expected.get(&key.as_kind(kind)).unwrap_or_default();
        let default = match fact(Kind::Default) {
            "" => String::new(),
            text if text.starts_with("identity ") => " GENERATED ALWAYS AS IDENTITY".to_owned(),
            text => match text.strip_prefix("stored ") {
                Some(expression) => format!(" GENERATED ALWAYS AS ({expression}) STORED"),
                None => format!(" DEFAULT {text}"),
            },
        };
        // With a constant default, NOT NULL needs no scan. Otherwise it comes last, when a topic file has filled the column.
        let is_constant = default.starts_with(" DEFAULT") && !default.contains('(');
        let is_required = is_constant && expected.get(&key.as_kind(Kind::NotNull)).is_some();
        let default = default + if is_required { " NOT NULL" } else { "" };
        // A topic file may have added the column already.
        run(
            &format!(
                "ALTER TABLE {} ADD COLUMN IF NOT EXISTS {} {}{default}",
                quote_ident(table),
                quote_ident(&key.name),
                fact(Kind::Column)
            ),
            &[],
        );
    }
    for key in missing.filter(|key| key.kind == Kind::Constraint) {
        let definition = expected.get(key).unwrap_or_default();
        if definition.starts_with("UNIQUE") || definition.starts_with("PRIMARY KEY") {
            let (table, name) = (quote_ident(table), quote_ident(&key.name));
            run(
                &format!(
                    "ALTER TABLE {table} DROP CONSTRAINT IF EXISTS {name}, ADD CONSTRAINT {name} {definition}"
                ),
                &[],
            );
        }
    }
}

/// Lets the roles that can use the adopted tables go on using all of their rows when row security comes, and tells so.
pub fn keep_access(schema: &str, tables: &[String]) {
    let access = catalog::rows(
        include_str!("kept_access.sql"),
        &[schema.into(), tables.to_vec().into()],
        |row| Ok((row.get::<Vec<String>>(1)?, row.get::<String>(2)?)),
    );
    for (policies, effect) in access {
        policies
            .unwrap_or_default()
            .iter()
            .for_each(|policy| run(policy, &[]));
        notice!("{}", effect.unwrap_or_default());
    }
}

/// The policies that [`keep_access`] makes.
pub const KEPT_ACCESS: [&str; 4] = [
    "select_as_before",
    "insert_as_before",
    "update_as_before",
    "delete_as_before",
];

/// Tables whose secret column a module keeps in a second table, and the statement that brings the values back.
pub const MOVED_COLUMNS: [(&str, &str, &str); 2] = [
    (
        "community_resources",
        "resource_files",
        "UPDATE community_resources SET file_url = f.file_url FROM resource_files f WHERE f.resource_id = id",
    ),
    (
        "linkup_invites",
        "linkup_invite_explanations",
        "UPDATE linkup_invites SET explainability = e.explainability FROM linkup_invite_explanations e WHERE e.invite_id = id",
    ),
];

//! Finds the application's relations and types whose names a module needs for something else, such
//! as a sequence called `posts`. They prevent the installation.

use super::finding::{InstallEffect, InstallFinding};
use crate::engines;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::has_object;
use crate::installer::compare::kind::ObjectKind;
use crate::pg::query;
use pgrx::PgSqlErrorCode::{ERRCODE_DUPLICATE_OBJECT, ERRCODE_DUPLICATE_TABLE};

/// Lists the relations, indexes and types in schema $1 and its private schema. Row types and array
/// types are excluded: their table is listed, and PostgreSQL renames an array type that is in the
/// way.
const NAMED: &str = "
SELECT o.name::text, n.nspname <> $1, o.what, coalesce(o.relation::text, '')
FROM pg_namespace n JOIN pg_depend d ON (d.refclassid, d.refobjid) = ('pg_namespace'::regclass, n.oid)
CROSS JOIN LATERAL (
    SELECT relname, (pg_identify_object(tableoid, oid, 0)).type, NULL::name
    FROM pg_class WHERE (d.classid, d.objid) = ('pg_class'::regclass, oid)
    UNION ALL
    SELECT c.relname, 'index', t.relname FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_class t ON t.oid = i.indrelid
    WHERE (d.classid, d.objid) = ('pg_class'::regclass, i.indrelid)
    UNION ALL
    SELECT typname, CASE typtype WHEN 'e' THEN 'enum type' WHEN 'c' THEN 'composite type' ELSE 'type' END, NULL
    FROM pg_type WHERE (d.classid, d.objid) = ('pg_type'::regclass, oid)
) AS o (name, what, relation)
WHERE n.nspname IN ($1, $1 || '_private')";

/// An existing relation or type in the module's schema or in `<schema>_private`.
struct SchemaObject {
    name: String,
    is_private: bool,
    /// The kind of object as the error prints it, such as `sequence` or `enum type`.
    what: String,
    /// For an index, the name of its table. Empty for other objects.
    table: String,
}

impl SchemaObject {
    /// Checks whether this object occupies the name of the module's object `key`. A table for a
    /// table, or an index for an index on the same table, is no clash, because the module can use
    /// it.
    fn is_in_place_of(&self, key: &FactKey, definition: &str, found: &SchemaDescription) -> bool {
        let what = self.what.as_str();
        let keys = ["PRIMARY KEY", "UNIQUE", "EXCLUDE"];
        let is_key = keys.iter().any(|start| definition.starts_with(start));
        let (name, may_stay) = match key.kind {
            ObjectKind::Table | ObjectKind::View => (
                &key.relation,
                matches!(what, "table" | "view" | "materialized view"),
            ),
            ObjectKind::EnumType => (
                &key.name,
                matches!(what, "enum type" | "index" | "sequence"),
            ),
            ObjectKind::Constraint if !is_key => return false,
            ObjectKind::Constraint | ObjectKind::Index => (
                &key.name,
                self.table == key.relation || matches!(what, "enum type" | "type"),
            ),
            _ => return false,
        };

        if (name, key.is_private) != (&self.name, self.is_private) {
            return false;
        }

        // A plain index called `posts_pkey` prevents adding a constraint of that name, even on the
        // same table. That is a clash, unless the table already has the constraint or an equivalent
        // one.
        let is_of_other_kind = || {
            let there = found.index();
            let is_index = what == "index" && key.kind == ObjectKind::Constraint;
            is_index && !there.contains_key(key) && !has_object(key, definition, &there, found)
        };
        !may_stay || is_of_other_kind()
    }
}

fn named(schema: &str) -> Vec<SchemaObject> {
    query::rows(NAMED, &[schema.into()], |row| SchemaObject {
        name: row.required(1),
        is_private: row.required(2),
        what: row.required(3),
        table: row.required(4),
    })
}

/// Checks whether the schema has neither relations nor types.
pub fn is_vacant(schema: &str) -> bool {
    named(schema).is_empty()
}

/// Returns the name clashes of a first installation, including an existing enum type or internal
/// table that the module cannot use.
pub fn all(
    schema: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> Vec<InstallFinding> {
    let named = named(schema);
    let obstacle = |(key, definition): &(FactKey, String)| {
        if let Some(SchemaObject { what, name, .. }) = named
            .iter()
            .find(|one| one.is_in_place_of(key, definition, found))
        {
            let detail = format!("{what} {name} has the name of the module's {}", key.kind);
            return Some(InstallEffect::Stop(ERRCODE_DUPLICATE_TABLE).of(key, detail));
        }

        let detail = match key.kind {
            ObjectKind::Table => unfit_side_table(key, expected, found),
            ObjectKind::EnumType => lacking_labels(key, expected, found),
            _ => None,
        };
        Some(InstallEffect::Stop(ERRCODE_DUPLICATE_OBJECT).of(key, detail?))
    };
    expected.facts.iter().filter_map(obstacle).collect()
}

/// Reports an existing table that has the name of an internal table, such as `audit_logs_seal` of
/// the audit log `audit_logs`, but lacks its identifying columns or a primary key.
/// `create_audit_log()` and similar calls reuse an existing internal table, but do not add what it
/// lacks.
fn unfit_side_table(
    table: &FactKey,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> Option<String> {
    found.get(table)?;
    let name = &table.relation;

    let is_of_engine = |description: &SchemaDescription| {
        let columns = description
            .of_kind(ObjectKind::Column)
            .filter(|(key, _)| key.relation == *name);
        engines::looks_like_feature_relation(
            name,
            &columns.map(|(key, _)| key.name.clone()).collect::<Vec<_>>(),
        )
    };
    let has_key = |description: &SchemaDescription| {
        let mut constraints = description.of_kind(ObjectKind::Constraint);
        constraints.any(|(key, text)| key.relation == *name && text.starts_with("PRIMARY KEY"))
    };

    let is_fit = is_of_engine(found) && (has_key(found) || !has_key(expected));
    (is_of_engine(expected) && !is_fit).then(|| {
        format!("table {name} has the name of a table that an engine creates, and another shape")
    })
}

/// Reports the labels that an existing enum type lacks and that the module uses outside functions,
/// as in a default. The installation could add them, but PostgreSQL forbids their use before the
/// commit.
fn lacking_labels(
    of_type: &FactKey,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> Option<String> {
    let present = found.get(of_type)?;
    let name = &of_type.name;
    let is_used = |label: &str| {
        let constant = format!("{label}::{name}");
        let mut facts = expected.facts.iter();
        facts.any(|(key, text)| key.kind != ObjectKind::Function && text.contains(&constant))
    };
    let labels = expected.get(of_type)?.split(", ");
    let lacking: Vec<_> = labels
        .filter(|label| !present.contains(label) && is_used(label))
        .collect();
    (!lacking.is_empty()).then(|| format!("enum type {name} lacks {}", lacking.join(", ")))
}

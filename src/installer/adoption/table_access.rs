//! Decides whether an adopted table, which existed before its module, is open or closed, and writes
//! the messages about that decision.
//!
//! A table's *openings* are the module's policies and grants through which the app roles `anon` and
//! `authenticated` reach it. An *open* table gets them, and a *closed* one does not. For example, a
//! `profiles` with the application's own column `phone` is closed until the owner sets its option
//! `module_access` to `on`.
//!
//! `community_state.module_object` has a row of the origin `before` and the kind `access` for each
//! adopted table. Its name is the [`Access`], and its definition lists the openings. So the choice
//! outlasts a repair, an upgrade, a dump and `DROP EXTENSION`. A table that the module created is
//! always open. It has such a row, without openings, only if the option is `on`.

use super::finding::{InstallEffect, InstallFinding};
use super::open_columns;
use super::usage::TableUsage;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::pg::catalog::{self, columns, quote_ident, quote_literal, quote_qualified};
use crate::pg::query;
use std::collections::BTreeSet;

pub const OPTION: &str = "module_access";

#[derive(Clone, Copy, PartialEq)]
pub enum Access {
    /// Closed by default: the option is not set, and the table had [`private_data`] at its
    /// adoption, or when the option was last reset.
    Withheld,
    /// Open by default: the option is not set, and the table had no [`private_data`], or an
    /// earlier release adopted and opened it.
    Given,
    On,
    Off,
    /// Closed like `Off`, but the owner has confirmed that the module may rely on the rows.
    Trusted,
}

impl Access {
    pub fn name(self) -> &'static str {
        match self {
            Access::Withheld => "withheld",
            Access::Given => "given",
            Access::On => "on",
            Access::Off => "off",
            Access::Trusted => "trusted",
        }
    }

    /// Reads the table's access from `before`, the schema's stored rows of that origin.
    pub fn recorded(before: &SchemaDescription, table: &str) -> Option<Access> {
        let (key, _) = before
            .of_kind(ObjectKind::Access)
            .find(|(key, _)| key.relation == table)?;
        let all = [
            Access::Withheld,
            Access::Given,
            Access::On,
            Access::Off,
            Access::Trusted,
        ];
        all.into_iter().find(|access| access.name() == key.name)
    }

    pub fn default_for(usage: TableUsage) -> Access {
        if private_data(usage).is_none() {
            Access::Given
        } else {
            Access::Withheld
        }
    }

    pub fn is_open(self) -> bool {
        matches!(self, Access::Given | Access::On)
    }

    /// Returns the value that `options()` shows.
    pub fn value(self) -> &'static str {
        match self {
            Access::Withheld => Access::Off.name(),
            Access::Given => Access::On.name(),
            Access::On | Access::Off | Access::Trusted => self.name(),
        }
    }

    pub fn is_chosen(self) -> bool {
        matches!(self, Access::On | Access::Off | Access::Trusted)
    }

    pub fn confirms_rows(self) -> bool {
        matches!(self, Access::On | Access::Trusted)
    }
}

/// Returns the quoted names of the table's columns that the module does not define.
pub fn own_columns(usage: TableUsage) -> Vec<String> {
    let defined = usage.columns();
    let all = catalog::find(usage.schema, usage.table)
        .map(columns::all)
        .unwrap_or_default();
    let own = all.iter().filter(|column| !defined.contains(&column.name));
    own.map(|column| quote_ident(&column.name)).collect()
}

/// Selects the columns of table $1 on which PUBLIC, an app role, or a role that shares privileges
/// with an app role has a grant of its own.
const GRANTED_COLUMNS: &str = "
SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = $1 AND NOT attisdropped AND EXISTS (
    SELECT FROM aclexplode(attacl) g, pg_roles r WHERE r.rolname IN ('anon', 'authenticated')
       AND (g.grantee = 0 OR pg_has_role(r.oid, g.grantee, 'USAGE') OR pg_has_role(g.grantee, r.oid, 'USAGE')))
ORDER BY attnum";

/// Why a table starts closed, as words for messages.
pub struct PrivateData {
    /// Follows "the table has".
    pub reason: String,
    /// The columns or rows that the module's policies and grants would expose.
    exposed: String,
}

/// Returns `None` unless the table has columns of the application, has grants on single columns,
/// such as SELECT on `first_name` but not on `phone_e164`, or had row-level security.
pub fn private_data(usage: TableUsage) -> Option<PrivateData> {
    let own = own_columns(usage).join(", ");
    if !own.is_empty() {
        return Some(PrivateData {
            reason: format!("columns of your own ({own})"),
            exposed: format!("your columns {own}"),
        });
    }

    let table = catalog::find(usage.schema, usage.table)?;
    let granted = query::values::<String>(GRANTED_COLUMNS, &[table.into()]).join(", ");
    if !granted.is_empty() {
        return Some(PrivateData {
            reason: format!("grants on single columns ({granted})"),
            exposed: "all columns".to_owned(),
        });
    }

    usage.had_row_security().then(|| PrivateData {
        reason: "row-level security of your own".to_owned(),
        exposed: "the hidden rows".to_owned(),
    })
}

/// Checks whether the description has the table outside `<schema>_private`. This looks for its
/// columns, because a recorded definition omits the fact of the kind `table` if the adopted table
/// is partitioned or forces row-level security.
pub fn has_table(description: &SchemaDescription, table: &str) -> bool {
    let mut columns = description.of_kind(ObjectKind::Column);
    columns.any(|(key, _)| !key.is_private && key.relation == table)
}

/// Returns the adopted tables that are in `definition`. After a partial `remove_module`, `before`
/// can also list tables that the module no longer defines.
pub fn adopted<'a>(
    schema: &'a str,
    before: &'a SchemaDescription,
    definition: &'a SchemaDescription,
) -> Vec<TableUsage<'a>> {
    let tables = before.of_kind(ObjectKind::Table);
    let adopted = tables.filter(|(key, _)| !key.is_private && has_table(definition, &key.relation));
    adopted
        .map(|(key, _)| TableUsage {
            schema,
            table: &key.relation,
            definition,
            before,
        })
        .collect()
}

/// Stores the table's access in `before`, and returns its openings if it is closed. `made` is the
/// module's previously recorded definition, and `found` describes the current schema.
pub fn decide(
    usage: TableUsage,
    before: &mut SchemaDescription,
    made: &SchemaDescription,
    found: &SchemaDescription,
) -> Vec<FactKey> {
    let openings = usage.openings();
    let access = Access::recorded(before, usage.table).unwrap_or_else(|| {
        let earlier = TableUsage {
            definition: made,
            ..usage
        };
        if earlier.basic_openings().is_empty() {
            Access::default_for(usage)
        } else {
            Access::Given
        }
    });

    let names: Vec<_> = openings.iter().map(|key| key.to_string()).collect();
    let fact = (
        FactKey::of(ObjectKind::Access, usage.table, access.name()),
        names.join(", "),
    );
    match before.facts.iter_mut().find(|(key, _)| *key == fact.0) {
        Some(recorded) => *recorded = fact,
        None => before.facts.push(fact),
    }

    if !access.is_open() {
        return openings.into_iter().cloned().collect();
    }

    // Before the module adds its grants, record which of them the owner has made, possibly while
    // the table was closed. Closing the table again then revokes only the others.
    for grant in openings {
        if grant.kind == ObjectKind::Grant && made.get(grant).is_none() {
            before.facts.retain(|(key, _)| key != grant);
            if found.get(grant).is_some() {
                before.facts.push((grant.clone(), String::new()));
            }
        }
    }
    Vec::new()
}

/// Returns the adopted tables that have any openings, whether they are currently open or closed.
pub fn with_openings(before: &SchemaDescription) -> Vec<&str> {
    let facts = before
        .of_kind(ObjectKind::Access)
        .filter(|(_, openings)| !openings.is_empty());
    facts.map(|(key, _)| key.relation.as_str()).collect()
}

pub fn set_option_call(usage: TableUsage, access: Access) -> String {
    let table = quote_literal(&quote_qualified(usage.schema, usage.table));
    format!(
        "SELECT community_core.set_option({table}, '{OPTION}', '{}')",
        access.name()
    )
}

/// Returns a hint that sets `module_access` to `off`, followed by an SQL comment that sets it to
/// `on`.
pub fn both_choices(usage: TableUsage) -> String {
    format!(
        "{} -- or accept it: {}",
        set_option_call(usage, Access::Off),
        set_option_call(usage, Access::On)
    )
}

/// Describes what app roles can reach in a table that is open by default: the application's own
/// columns, columns and rows that its grants or row-level security used to hide, and site-wide
/// roles in tenancy's `profiles`. Returns `None` if there is none of these.
pub fn exposure(usage: TableUsage) -> Option<String> {
    let openings = usage.openings();
    if openings.is_empty() {
        return None;
    }

    let mut details = Vec::new();
    if let Some(detail) = open_columns::describe(usage, &own_columns(usage)) {
        details.push(detail);
    }

    // Releases before 0.13.0 opened such a table.
    if usage.had_column_grant() {
        details.push(format!(
            "table {} had grants on single columns, and the module grants all its columns to app roles",
            quote_qualified(usage.schema, usage.table)
        ));
    }

    // Releases before 0.14.0 opened such a table.
    if usage.had_row_security() {
        let ways: BTreeSet<_> = openings
            .iter()
            .filter_map(|key| match key.kind {
                ObjectKind::Policy => Some(key.name.as_str()),
                ObjectKind::FunctionGrant => Some(key.bare_name()),
                _ => None,
            })
            .collect();
        details.push(format!(
            "table {} had row security, and the module opens it to app roles beyond your own policies, through {}",
            quote_qualified(usage.schema, usage.table),
            Vec::from_iter(ways).join(", ")
        ));
    }

    if is_tenancy_profiles(usage)
        && usage.had_column("role")
        && !usage.had_column("organization_id")
    {
        details.push(format!(
            "table {} had a role but no organization_id, so its roles may apply to your whole site",
            quote_qualified(usage.schema, usage.table)
        ));
    }

    (!details.is_empty()).then(|| details.join("; ") + admin_warning(usage))
}

fn is_tenancy_profiles(usage: TableUsage) -> bool {
    usage.table == "profiles" && usage.is_of_module("tenancy")
}

/// Returns a warning to append to messages about tenancy's `profiles`, and `""` for other tables.
/// While that table is open, anybody gets `role = 'admin'` by creating an organization, and the
/// application may mistake that for an admin of its whole site.
pub fn admin_warning(usage: TableUsage) -> &'static str {
    if is_tenancy_profiles(usage) {
        "; while the table is open, anybody can get the role admin in it by creating an organization, and can then assign the roles admin, member and viewer"
    } else {
        ""
    }
}

/// Returns a warning that says what does not work while the table is closed, and an `omit` row of
/// `plan_module()` for each opening.
pub fn omissions(usage: TableUsage) -> Vec<InstallFinding> {
    let table = usage.table;
    let openings = usage.openings();
    if openings.is_empty() {
        return Vec::new();
    }
    let Some(PrivateData { reason, exposed }) = private_data(usage) else {
        return Vec::new();
    };

    let secret_policies = usage.secret_policies();
    let elsewhere = |kind: ObjectKind| {
        let others = openings
            .iter()
            .filter(|key| key.kind == kind && key.relation != table);
        others.map(|key| key.bare_name()).collect::<BTreeSet<_>>()
    };
    let logs = usage.logs();
    let mut closed_logs = elsewhere(ObjectKind::Policy);
    closed_logs.retain(|name| logs.contains(*name));

    let mut detail = format!(
        "table {table} has {reason}, so app roles use it only as your own grants and policies allow"
    );
    for (consequence, names) in [
        ("they need these privileges to use", usage.dependents()),
        ("they cannot call", elsewhere(ObjectKind::FunctionGrant)),
        ("they cannot read", elsewhere(ObjectKind::Grant)),
        ("they get no policy on the log", closed_logs),
        (
            "they get no policy on the values that move to",
            secret_policies.iter().map(|key| key.bare_name()).collect(),
        ),
    ] {
        if !names.is_empty() {
            detail += &format!("; {consequence} {}", Vec::from_iter(names).join(", "));
        }
    }
    detail += "; the module's other functions and triggers can still write the table";
    detail += admin_warning(usage);
    detail += &format!(
        "; if they may read and write {exposed} too, run {}",
        set_option_call(usage, Access::On)
    );
    let warning = InstallEffect::Warn.of(&FactKey::of(ObjectKind::Table, table, ""), detail);

    let mut readers = usage.basic_openings();
    readers.extend(usage.profile_readers());
    let omit = |key: &&FactKey| {
        let reason = if readers.contains(key) {
            format!("it would open {exposed} of table {table}")
        } else if secret_policies.contains(key) {
            format!("it would open the values that move out of table {table}")
        } else {
            format!("it would let app roles write table {table}")
        };
        InstallEffect::Omit.of(key, reason)
    };
    [warning]
        .into_iter()
        .chain(openings.iter().map(omit))
        .collect()
}

//! Withholds a whole module from the app roles `anon` and `authenticated` until the owner confirms
//! the rows of an adopted table that decides who has access.
//!
//! An application's `organization_invitations` may have its own column `revoked_at`. Tenancy
//! ignores that column, so a revoked invitation would make its recipient an admin. Closing the
//! table does not help, because `accept_invitation()` reads it with the owner's privileges. Such a
//! table is *authorizing*. If it has rows at its adoption, its confirmation is *pending* until the
//! owner sets `module_access` to `trusted` or `on`.
//!
//! A table is also authorizing if a row can cause a payment, a message, a sign-in or an
//! entitlement, as a stopped pledge would be charged. So while a confirmation is pending,
//! `maintain()` skips the module's jobs, and functions such as `claim_due_pledges()` fail for every
//! role. They call `require_confirmed_rows()` of `sql/common/03_adoption.sql`.
//!
//! `community_state.module_object` stores the state in a row of the origin `before` and the kind
//! `confirmation`. A table that was empty, or that a release before 0.10.0 adopted, has no such row
//! until it is confirmed. It withholds nothing, and is only reported.

use super::finding::{InstallEffect, InstallFinding};
use super::table_access::{self, Access, has_table};
use super::usage::TableUsage;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::facts::{DefaultFact, FunctionHead, Grant, admits_app_role};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::mentions;
use crate::pg::catalog::{quote_ident, quote_qualified};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use std::collections::BTreeSet;

const PENDING: &str = "pending";
const CONFIRMED: &str = "confirmed";

/// Each module's authorizing tables. The test `each_table_that_a_module_relies_on_is_classified`
/// finds the candidates in the catalog, and gives the reason for each one that is not listed here.
const AUTHORIZING: [(&str, &[&str]); 5] = [
    (
        "founders",
        &[
            "cohort_members",
            "community_profiles",
            "consent_preferences",
            "directory_entries",
            "founder_connections",
            "founder_messages",
        ],
    ),
    ("forum", &["resource_files"]),
    (
        "tenancy",
        &[
            "organization_invitations",
            "organization_members",
            "organizations",
            "profiles",
        ],
    ),
    (
        "linkup",
        &[
            "additional_stripe_customers",
            "auth_user_map",
            "contact_exchange_choices",
            "contact_exchanges",
            "entitlements",
            "linkup_invites",
            "linkup_participants",
            "linkup_reminders",
            "linkups",
            "magic_links",
            "otp_sessions",
            "region_memberships",
            "sms_outbound_jobs",
            "stripe_customers",
            "stripe_events",
            "subscriptions",
            "users",
        ],
    ),
    (
        "spaces",
        &[
            "answers",
            "assignments",
            "bounties",
            "direct_messages",
            "donations",
            "event_coupons",
            "event_ticket_types",
            "event_tickets",
            "event_waitlist",
            "events",
            "follows",
            "notification_preferences",
            "notifications",
            "payment_methods",
            "payout_accounts",
            "payout_jobs",
            "pledges",
            "posts",
            "privilege_thresholds",
            "reported_payments",
            "reputation_aggregates",
            "space_members",
            "spaces",
            "webhook_deliveries",
            "webhooks",
            "workshop_enrollments",
            "workshops",
        ],
    ),
];

/// Columns whose default gives access to the existing rows if the module has to add them: every
/// space becomes public, every old invitation becomes valid again, and every finished row of a
/// queue is sent or paid again.
const DECIDING_COLUMNS: [(&str, &str); 8] = [
    ("linkup_reminders", "status"),
    ("notifications", "delivery_status"),
    ("organization_invitations", "expires_at"),
    ("payout_jobs", "status"),
    ("pledges", "status"),
    ("sms_outbound_jobs", "status"),
    ("spaces", "visibility"),
    ("webhook_deliveries", "status"),
];

/// The SECURITY DEFINER functions that column defaults and triggers call with the writer's
/// privileges. Without EXECUTE on them, the application's own writes to its tables would fail. So
/// would the policies of a module's earlier parts without `caller_id`.
const WRITE_HELPERS: [&str; 10] = [
    "caller_id",
    "current_organization_id",
    "current_user_id",
    "default_organization_id",
    "may_read_space",
    "may_write_in",
    "require_not_banned",
    "require_open_thread",
    "require_privilege",
    "require_writer",
];

/// Says whether a table that is found empty must stay empty until the transaction ends.
#[derive(Clone, Copy, PartialEq)]
pub enum RowCheck {
    /// For an installation.
    Locked,
    /// For `plan_module()`, which must not block the application.
    Unlocked,
}

fn key_of(table: &str, state: &str) -> FactKey {
    FactKey::of(ObjectKind::Confirmation, table, state)
}

fn is_authorizing(usage: TableUsage) -> bool {
    // Without `organization_id`, tenancy derives no membership from a profile.
    if usage.table == "profiles" && !usage.had_column("organization_id") {
        return false;
    }
    AUTHORIZING
        .iter()
        .any(|(module, tables)| tables.contains(&usage.table) && usage.is_of_module(module))
}

/// Returns the column of [`DECIDING_COLUMNS`] that the table lacked at its adoption.
fn missing_column(usage: TableUsage) -> Option<&'static str> {
    let (_, column) = DECIDING_COLUMNS
        .into_iter()
        .find(|(table, _)| *table == usage.table)?;

    // `remove_module()` leaves the added column with its unchecked values, so a second adoption
    // finds it. The pending confirmation outlasts the removal, and records that it was missing.
    let was_added = usage.before.get(&key_of(usage.table, PENDING)) == Some(column);
    (was_added || !usage.had_column(column)).then_some(column)
}

/// Returns the quoted names of the application's own columns. That includes those dropped since the
/// adoption, because dropping `revoked_at` does not delete the revoked invitations.
fn ignored_columns(usage: TableUsage) -> Vec<String> {
    let defined = usage.columns();
    let columns: BTreeSet<_> = usage
        .before
        .of_kind(ObjectKind::Column)
        .filter(|(key, _)| key.relation == usage.table && !defined.contains(&key.name))
        .map(|(key, _)| quote_ident(&key.name))
        .chain(table_access::own_columns(usage))
        .collect();
    columns.into_iter().collect()
}

/// Lists the columns that the module adds to the table, such as `visibility = 'public'::text`.
fn added_defaults(usage: TableUsage) -> Vec<String> {
    let with_default = |column: &String| {
        let default = usage
            .definition
            .get(&FactKey::of(ObjectKind::Default, usage.table, column));
        let expression = DefaultFact::decode(default.unwrap_or("NULL")).expression()?;
        Some(format!("{column} = {expression}"))
    };
    usage
        .columns()
        .iter()
        .filter(|column| !usage.had_column(column) || missing_column(usage) == Some(column))
        .filter_map(with_default)
        .collect()
}

/// Checks whether the table has any row. Row-level security hides none, even if it is forced,
/// because `as_state_owner` exempts the table's owner.
fn has_rows(usage: TableUsage, check: RowCheck) -> bool {
    let table = quote_qualified(usage.schema, usage.table);
    let first_row = format!("SELECT true FROM {table} LIMIT 1");
    let exists = || Snapshot::Latest.run(|| query::is_true(&first_row, &[]));

    // Another transaction may be inserting the first row. Wait for it by acquiring the lock that
    // the adoption needs anyway. A table with rows is not locked this early, because it is about to
    // be scanned for violations of the module's constraints.
    let found = attempt_unless_locked(|| {
        if check == RowCheck::Locked && !exists() {
            query::execute_ddl(&format!("LOCK TABLE {table} IN ACCESS EXCLUSIVE MODE"));
        }
        exists()
    });

    // Reading fails if the table belongs to another role, which is reported as an obstacle.
    found.unwrap_or(true)
}

/// Records in `before` whether the confirmation of a newly adopted table is pending.
pub fn record_adoption(usage: TableUsage, before: &mut SchemaDescription, check: RowCheck) {
    if !is_authorizing(usage) {
        return;
    }

    forget(usage.table, before);
    let missing = missing_column(usage);
    if (missing.is_some() || !ignored_columns(usage).is_empty()) && has_rows(usage, check) {
        before.facts.push((
            key_of(usage.table, PENDING),
            missing.unwrap_or("").to_owned(),
        ));
    }
}

/// Records in `before` that the owner has confirmed the table's rows.
pub fn confirm(usage: TableUsage, before: &mut SchemaDescription) {
    if is_authorizing(usage) {
        forget(usage.table, before);
        before
            .facts
            .push((key_of(usage.table, CONFIRMED), String::new()));
    }
}

fn forget(table: &str, before: &mut SchemaDescription) {
    before
        .facts
        .retain(|(key, _)| key.kind != ObjectKind::Confirmation || key.relation != table);
}

pub fn is_pending(key: &FactKey) -> bool {
    key.kind == ObjectKind::Confirmation && key.name == PENDING
}

/// Returns the adopted tables because of which the module withholds its access. A table of a
/// removed part, which `definition` lacks, is not among them. The modules' function
/// `unconfirmed_tables()` makes the same selection in SQL.
pub fn pending_tables<'a>(
    before: &'a SchemaDescription,
    definition: &SchemaDescription,
) -> Vec<&'a str> {
    let is_adopted = |table: &&str| has_table(before, table) && has_table(definition, table);
    let pending = before.facts.iter().filter(|(key, _)| is_pending(key));
    pending
        .map(|(key, _)| key.relation.as_str())
        .filter(is_adopted)
        .collect()
}

/// Returns what app roles do not get while a confirmation is pending: their policies, and their
/// grants on the functions and views that bypass row-level security. The other grants give access
/// to no row without a policy.
pub fn access_of_app_roles(definition: &SchemaDescription) -> Vec<&FactKey> {
    let mut with_owners_privileges = BTreeSet::new();
    for (key, text) in definition.of_kind(ObjectKind::Function) {
        if FunctionHead::decode(text).is_definer && !WRITE_HELPERS.contains(&key.bare_name()) {
            with_owners_privileges.insert(&key.name);
        }
    }
    for (key, text) in definition.of_kind(ObjectKind::View) {
        if !mentions(text, "security_invoker") {
            with_owners_privileges.insert(&key.relation);
        }
    }

    let access = definition
        .facts
        .iter()
        .filter(|(key, text)| match key.kind {
            ObjectKind::Policy => admits_app_role(text),
            ObjectKind::Grant | ObjectKind::FunctionGrant => {
                with_owners_privileges.contains(&key.relation)
                    && Grant::decode(&key.name).is_for_app_role()
            }
            _ => false,
        });
    access.map(|(key, _)| key).collect()
}

/// Explains why the owner must check the table's rows. Returns `None` if the table needs no
/// confirmation, or has it.
fn request(usage: TableUsage) -> Option<String> {
    let access = Access::recorded(usage.before, usage.table)?;
    let has_state = |state| usage.before.get(&key_of(usage.table, state)).is_some();
    if access.confirms_rows() || has_state(CONFIRMED) || !is_authorizing(usage) {
        return None;
    }

    // The own columns of an open table are reported by `table_access::exposure`.
    let ignored = ignored_columns(usage);
    let consequence = if has_state(PENDING) {
        "the module withholds its policies and functions from app roles until you confirm the rows, and its jobs and its functions for workers and sign-ins do not run"
    } else if missing_column(usage).is_some() || !access.is_open() && !ignored.is_empty() {
        "the module trusts the rows here, but the same migration withholds access on a database with rows, so add your confirmation to the migration that adopts the table"
    } else {
        return None;
    };

    let table = quote_qualified(usage.schema, usage.table);
    let mut detail = format!("table {table} decides who has access");
    if !ignored.is_empty() {
        detail += &format!("; the module ignores your columns {}", ignored.join(", "));
    }
    let added = added_defaults(usage);
    if !added.is_empty() {
        detail += &format!("; the added columns have the defaults {}", added.join(", "));
    }
    Some(format!(
        "{detail}; {consequence}; once you confirm the table, its future rows are trusted too"
    ))
}

/// Returns the two calls that confirm the table, each after the condition for choosing it.
fn choices(usage: TableUsage) -> [(&'static str, String); 2] {
    [
        (
            "if you have checked the rows, and the table should be closed",
            Access::Trusted,
        ),
        (
            "if you have checked the rows, and app roles may use all columns",
            Access::On,
        ),
    ]
    .map(|(condition, access)| (condition, table_access::set_option_call(usage, access)))
}

/// Asks for the table's confirmation in a plan, an installation or an upgrade.
pub fn warning(usage: TableUsage) -> Option<InstallFinding> {
    let mut detail = request(usage)?;
    for (condition, call) in choices(usage) {
        detail += &format!("; {condition}, run {call}");
    }
    Some(InstallEffect::Warn.of(&FactKey::of(ObjectKind::Access, usage.table, ""), detail))
}

/// Asks for the table's confirmation in `status()` and `doctor()`. This replaces the table's other
/// finding of the check `module_access`, so it also says what an open table exposes.
pub fn finding(usage: TableUsage) -> Option<Finding> {
    let mut detail = request(usage)?;
    match table_access::exposure(usage) {
        Some(exposure) => detail += &format!("; {exposure}"),
        None => detail += table_access::admin_warning(usage),
    }

    let finding = Finding::warning(quote_qualified(usage.schema, usage.table), detail)
        .with_heading("The rows of an adopted table need your confirmation.")
        .with_fixes(choices(usage).map(|(condition, call)| Fix::choice(condition, call)));
    Some(finding)
}

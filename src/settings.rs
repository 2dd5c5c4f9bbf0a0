//! The `community_core.*` settings, except those of quotas. They are registered when the library is
//! loaded.
//!
//! The code in `sql/` must read them through the functions here, not with `current_setting()`.
//! Until a session loads the library, any role can SET a placeholder with the name of a superuser's
//! setting.

use crate::error;
use crate::pg::limited::Short;
use crate::pg::{claims, placeholders};
use pgrx::guc::{GucContext, GucFlags, GucRegistry, GucSetting};
use pgrx::prelude::*;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ffi::{CStr, CString};

static MODULES: GucSetting<Option<CString>> = GucSetting::<Option<CString>>::new(Some(c"all"));
static CONSENT_GATES: GucSetting<Option<CString>> =
    GucSetting::<Option<CString>>::new(Some(c"benchmarks,directory,investor_intros"));
/// The valid items of `community_core.consent_gates`. With `none`, no category needs a yes.
const CATEGORIES: [&str; 6] = [
    "benchmarks",
    "directory",
    "investor_intros",
    "messaging",
    "none",
    "social_feed",
];
static AUDIT_CONTEXT: GucSetting<Option<CString>> = GucSetting::<Option<CString>>::new(Some(c""));
static SIDE_SCHEMA: GucSetting<Option<CString>> = GucSetting::<Option<CString>>::new(Some(c""));
static ALLOW_ANONYMOUS_SIGN_INS: GucSetting<bool> = GucSetting::<bool>::new(false);
static FOLLOW_DDL: GucSetting<bool> = GucSetting::<bool>::new(true);
static MIN_K: GucSetting<i32> = GucSetting::<i32>::new(5);

/// An integer setting that SQL reads with `forum_setting`, `linkup_setting` or `spaces_setting`.
struct ModuleSetting {
    name: &'static str,
    guc: &'static CStr,
    description: &'static CStr,
    /// The sentence that says which modules read the setting.
    scope: &'static CStr,
    value: GucSetting<i32>,
    minimum: i32,
}

/// Defines an array of settings with a common prefix, for the modules named after `for`. Each line
/// is `"name" = default from minimum, "description";`.
macro_rules! settings {
    ($list:ident $prefix:literal for $modules:literal $($name:literal = $value:literal from $minimum:literal, $description:literal;)*) => {
        static $list: [ModuleSetting; [$($name),*].len()] = [$(ModuleSetting {
            name: $name,
            guc: c_str(concat!("community_core.", $prefix, $name, "\0")),
            description: c_str(concat!($description, "\0")),
            scope: c_str(concat!("Applies to every installation of ", $modules, ".\0")),
            value: GucSetting::<i32>::new($value),
            minimum: $minimum,
        }),*];
    };
}

const fn c_str(text: &'static str) -> &'static CStr {
    match CStr::from_bytes_with_nul(text.as_bytes()) {
        Ok(text) => text,
        Err(_) => panic!("the macro ends each text with a NUL"),
    }
}

settings! { FORUM "" for "the module forum"
    "popular_downloads" = 100 from 1, "Number of downloads at which a resource is marked as popular.";
    "new_days" = 30 from 0, "Days for which a published resource is marked as new.";
    "downloads_per_email" = 10 from 0, "Maximum guest downloads per email address in 24 hours.";
    "downloads_per_address" = 30 from 0, "Maximum guest downloads per IP address in 24 hours.";
}

settings! { REQUESTS "" for "the modules forum and founders"
    "trusted_proxies" = 1 from 0, "Number of proxies in front of the API that append to X-Forwarded-For; 0 ignores that header.";
}

settings! { FOUNDERS "" for "the module founders"
    "checkin_days_back" = 1 from -1, "Days by which a member of founders may backdate a check-in; -1 means no limit.";
}

settings! { LINKUP "linkup_" for "the module linkup"
    "minimum_age" = 18 from 13, "Minimum age, in years, for a user to be verified.";
    "otp_attempts" = 5 from 1, "Maximum attempts to enter a one-time code.";
    "sms_attempts" = 5 from 1, "Maximum attempts to send a text message.";
    "sms_lease" = 300 from 1, "Seconds until a worker's claim on an SMS job expires.";
    "sms_backoff" = 30 from 1, "Seconds until a failed job is retried; doubled with each attempt.";
    "offer_hours" = 12 from 1, "Hours for which a vacated place in a locked meetup is reserved for the person it was offered to.";
    "grace_days" = 3 from 0, "Grace period, in days, for an entitlement after a paid period ends or a payment fails.";
    "soft_hold_points" = 3 from 1, "Active strike points at which a user is put on soft hold.";
    "hard_hold_points" = 6 from 1, "Active strike points at which a user is put on hard hold.";
    "soft_hold_days" = 14 from 1, "Days that a soft hold lasts.";
    "hard_hold_days" = 90 from 1, "Days that a hard hold lasts.";
}

settings! { SPACES "spaces_" for "the module spaces"
    "comment_depth" = 20 from 1, "Maximum nesting depth of comments.";
    "half_life_days" = 365 from 1, "Half-life of earned reputation, in days.";
    "accepted_answer_points" = 15 from 0, "Reputation for an answer that was accepted.";
    "up_vote_points" = 10 from 0, "Reputation for an up-vote.";
    "down_vote_points" = 2 from 0, "Reputation lost for a down-vote.";
    "notify_at_once" = 500 from 0, "Maximum recipients notified within the transaction; a background job notifies larger audiences.";
    "waitlist_hours" = 24 from 1, "Hours for which a place is reserved for the first person on a waitlist.";
    "payment_minutes" = 30 from 1, "Minutes for which an unpaid ticket is reserved.";
    "reminder_hours" = 24 from 1, "How many hours before an event its ticket holders are reminded.";
    "charge_lease" = 600 from 1, "Seconds until a worker's claim on a pledged donation expires.";
    "payout_attempts" = 5 from 1, "Maximum attempts to make a payout.";
    "payout_lease" = 600 from 1, "Seconds until a worker's claim on a payout expires.";
    "payout_backoff" = 300 from 1, "Seconds until a failed payout is retried; doubled with each attempt.";
    "webhook_attempts" = 8 from 1, "Maximum attempts to deliver a webhook.";
    "webhook_lease" = 60 from 1, "Seconds until a worker's claim on a webhook delivery expires.";
    "webhook_backoff" = 30 from 1, "Seconds until a failed delivery is retried; doubled with each attempt.";
}

/// Returns the settings without a module's prefix, which all modules read with `forum_setting()`.
fn unprefixed() -> impl Iterator<Item = &'static ModuleSetting> + Clone {
    FORUM.iter().chain(&REQUESTS).chain(&FOUNDERS)
}

pub fn register() {
    GucRegistry::define_string_guc(
        c"community_core.modules",
        c"Modules that CREATE EXTENSION community_core installs: all, none, or a comma-separated list.",
        c"Read when the extension is created. An unknown name is an error that lists the known ones.",
        &MODULES,
        GucContext::Userset,
        GucFlags::default(),
    );
    GucRegistry::define_string_guc(
        c"community_core.consent_gates",
        c"Consent categories that need an explicit yes, as a comma-separated list. A stored no always applies.",
        c"Superusers only: whoever can change it decides whose data others see.",
        &CONSENT_GATES,
        GucContext::Suset,
        GucFlags::default(),
    );
    GucRegistry::define_int_guc(
        c"community_core.min_k",
        c"Minimum number of people in any published statistic.",
        c"No benchmark and no k_anonymous aggregate can go below it. Superusers only.",
        &MIN_K,
        2,
        1_000_000,
        GucContext::Suset,
        GucFlags::default(),
    );
    GucRegistry::define_string_guc(
        c"community_core.audit_context",
        c"Text that audit entries record as their context, such as the id of a request.",
        c"The application sets it for each transaction.",
        &AUDIT_CONTEXT,
        GucContext::Userset,
        GucFlags::default(),
    );
    GucRegistry::define_string_guc(
        c"community_core.side_schema",
        c"Schema for the tables that features create: default audit logs, benchmarks and the internal tables of mutual choices.",
        c"Empty means the schema of the table, except that audit_tables uses that name followed by _audit. A missing schema is created; system and extension schemas are rejected. Features that are already configured and the modules ignore it.",
        &SIDE_SCHEMA,
        GucContext::Userset,
        GucFlags::IS_NAME,
    );
    GucRegistry::define_bool_guc(
        c"community_core.allow_anonymous_sign_ins",
        c"Treats anonymous sign-ins as members of the modules instead of guests, and lets them read and count in benchmarks.",
        c"Superusers only: one visitor can create any number of anonymous accounts.",
        &ALLOW_ANONYMOUS_SIGN_INS,
        GucContext::Suset,
        GucFlags::default(),
    );
    GucRegistry::define_bool_guc(
        c"community_core.follow_ddl",
        c"Updates the extension's triggers after schema migrations, and rejects migrations that would break them.",
        c"Superusers only. status() reports what broke while it was off.",
        &FOLLOW_DDL,
        GucContext::Suset,
        GucFlags::default(),
    );

    for setting in unprefixed().chain(&LINKUP).chain(&SPACES) {
        GucRegistry::define_int_guc(
            setting.guc,
            setting.description,
            setting.scope,
            &setting.value,
            setting.minimum,
            1_000_000,
            GucContext::Suset,
            GucFlags::default(),
        );
    }
}

/// Splits a setting at commas, trims the items and skips empty ones: `a, ,b` gives `a` and `b`.
fn list_items(setting: &GucSetting<Option<CString>>) -> Vec<String> {
    let text = setting
        .get()
        .map(|value| value.to_string_lossy().into_owned())
        .unwrap_or_default();
    text.split(',')
        .map(str::trim)
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Warns once per session of each unknown setting, such as `community_core.modlues`. Reserving the
/// prefix would make PostgreSQL reject them, and so break an application that sets one.
pub fn warn_of_misspelled() {
    backend_state! {
        static WARNED: RefCell<BTreeSet<String>> = const { RefCell::new(BTreeSet::new()) };
    }
    for setting in placeholders::misspelled("community_core.") {
        if WARNED.with_borrow_mut(|warned| warned.insert(setting.name.clone())) {
            error::misspelled_setting(&setting.name, &setting.nearest).report(PgLogLevel::WARNING);
        }
    }
}

pub fn modules() -> Vec<String> {
    warn_of_misspelled();
    list_items(&MODULES)
}

/// Returns `community_core.side_schema`, or `None` if it is empty. Features create tables such as
/// audit logs in that schema, so that an ORM's migration tool does not see and drop them.
pub fn side_schema() -> Option<String> {
    let schema = SIDE_SCHEMA.get()?.to_string_lossy().into_owned();
    (!schema.is_empty()).then_some(schema)
}

pub fn follows_ddl() -> bool {
    FOLLOW_DDL.get()
}

pub fn min_k() -> i32 {
    MIN_K.get()
}

pub fn allows_anonymous_sign_ins() -> bool {
    ALLOW_ANONYMOUS_SIGN_INS.get()
}

#[pg_extern(stable, parallel_safe)]
pub fn is_anonymous_guest() -> bool {
    !allows_anonymous_sign_ins() && claims::is_anonymous()
}

#[pg_extern(stable, parallel_safe, strict)]
fn consent_gated(category: Short) -> bool {
    let category = &*category;
    let gates = list_items(&CONSENT_GATES);
    // Raise an error for a typo such as `directroy`, which would otherwise silently turn off the
    // consent check for `directory`.
    if let Some(unknown) = gates
        .iter()
        .find(|gate| !CATEGORIES.contains(&gate.as_str()))
    {
        error::raise(error::unknown_consent_gate(unknown, &CATEGORIES.join(", ")));
    }

    // An unknown category needs a yes, so that a caller's typo is not taken for consent.
    let is_known = category != "none" && CATEGORIES.contains(&category);
    !is_known || gates.iter().any(|gate| gate == category)
}

#[pg_extern(stable, parallel_safe, strict)]
fn forum_setting(name: Short) -> i32 {
    module_setting(unprefixed(), &name)
}

#[pg_extern(stable, parallel_safe, strict)]
fn linkup_setting(name: Short) -> i32 {
    module_setting(LINKUP.iter(), &name)
}

#[pg_extern(stable, parallel_safe, strict)]
fn spaces_setting(name: Short) -> i32 {
    module_setting(SPACES.iter(), &name)
}

fn module_setting(
    settings: impl Iterator<Item = &'static ModuleSetting> + Clone,
    name: &str,
) -> i32 {
    match settings.clone().find(|setting| setting.name == name) {
        Some(setting) => setting.value.get(),
        None => {
            let known: Vec<_> = settings.map(|setting| setting.name).collect();
            error::raise(error::unknown_setting(name, &known.join(", ")))
        }
    }
}

extension_sql_file!(
    "../sql/extension/settings.sql",
    name = "settings_comments",
    requires = [
        is_anonymous_guest,
        consent_gated,
        forum_setting,
        linkup_setting,
        spaces_setting
    ]
);

/// Returns `community_core.audit_context` in the database's encoding, unless it is empty.
pub fn audit_context() -> Option<CString> {
    AUDIT_CONTEXT.get().filter(|text| !text.is_empty())
}

//! Finds the ways in which a table can be written without firing a feature's triggers, although
//! they exist and are enabled. Every create call and `status()` use this one test.
//!
//! An INSERT into `events_2025`, which inherits from `events`, fires no trigger of `events`. A
//! foreign partition is written on another server, and a subscription's worker runs with
//! `session_replication_role = replica`.
//!
//! To cover another way, add a variant to [`Bypass`], and detect it in [`Bypass::all_of`].

use super::call::CallKind;
use super::cause::{BypassedTriggers, Cause};
use super::feature::{Engine, FeatureSpec};
use super::problem::ProblemCollector;
use super::store::{self, Attachment};
use super::table::Table;
use super::{module_script, stored_rules};
use crate::error::{self, ErrorReport, attachment as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, quote_ident, scan, triggers};
use crate::pg::query::{self, Snapshot};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

const SUBSCRIPTIONS: &str = "
SELECT DISTINCT s.oid, s.subname::text FROM pg_subscription_rel r JOIN pg_subscription s ON s.oid = r.srsubid
WHERE r.srrelid = ANY ($1) ORDER BY 1";

enum Bypass {
    /// The tables that inherit from this one, at any level. TimescaleDB's chunks are such tables.
    InheritanceChildren(Vec<Oid>),
    ForeignPartitions(Vec<Oid>),
    Subscription(Subscription),
}

struct Subscription {
    oid: Oid,
    name: String,
}

impl Bypass {
    fn all_of(table: Oid) -> Vec<Bypass> {
        let mut bypasses = Vec::new();
        let mut below = scan::with_descendants(table);
        below.retain(|other| *other != table);
        below.sort_by_key(|other| other.to_u32());
        if lookup::is_partitioned(table) {
            below.retain(|partition| !lookup::is_table(*partition));
            bypasses.push(Bypass::ForeignPartitions(below));
        } else {
            bypasses.push(Bypass::InheritanceChildren(below));
        }

        bypasses.extend(subscriptions(table).into_iter().map(Bypass::Subscription));
        bypasses
    }

    /// Returns the warning, or `None` if the bypass has no tables.
    fn describe(&self, engine: &Engine, table: &Table) -> Option<ErrorReport> {
        let feature = engine.noun;
        let table = table.name.to_string();
        Some(match self {
            Bypass::InheritanceChildren(children) => {
                errors::bypassed_by_children(feature, &table, &summarize(children)?)
            }
            Bypass::ForeignPartitions(partitions) => {
                errors::bypassed_by_foreign_partitions(feature, &table, &summarize(partitions)?)
            }
            Bypass::Subscription(subscription) => {
                errors::bypassed_by_subscription(feature, &table, &quote_ident(&subscription.name))
            }
        })
    }
}

/// Lists tables as `public.events_2025 and 3 more`, because a hypertable can have thousands.
fn summarize(tables: &[Oid]) -> Option<String> {
    let first = RelationName::of(*tables.first()?)?;
    Some(match tables.len() - 1 {
        0 => first.to_string(),
        others => format!("{first} and {others} more"),
    })
}

/// Returns the subscriptions that write the table, one of its partitions, or a table of which it is
/// a partition.
fn subscriptions(table: Oid) -> Vec<Subscription> {
    let tables = [
        vec![table],
        lookup::partitions(table),
        lookup::ancestors(table),
    ];
    Snapshot::Latest.run(|| {
        query::rows(SUBSCRIPTIONS, &[tables.concat().into()], |row| {
            Subscription {
                oid: row.required(1),
                name: row.required(2),
            }
        })
    })
}

pub fn is_subscribed(table: Oid) -> bool {
    !subscriptions(table).is_empty()
}

/// Checks whether a feature on a subscribed table was set up in this database. Otherwise it came
/// with a dump of the publisher's schema, and its results are replicated from there.
///
/// Triggers that are newer than the subscription were created here. For older ones, the create call
/// has left a row in `community_state.rule`, unless that table is replicated too.
fn was_created_here(part: &Attachment, subscription: &Subscription) -> bool {
    let rules = catalog::find("community_state", stored_rules::TABLE);
    part.id() > subscription.oid.to_u32()
        || !rules.is_some_and(is_subscribed) && part.rule_key().is_stored()
}

/// Refuses a new feature with row triggers if an inheritance child lacks it. Even an UPDATE of the
/// table itself fires only the child's row triggers for the child's rows.
pub fn refuse_children<K: FeatureSpec>(call: CallKind, table: Oid) {
    // A child is usually newer than its parent, and must get the feature before it.
    if let Some(refusal) = children_without::<K>(table).next_back()
        && call.is_first()
    {
        error::raise(refusal);
    }
}

/// Rejects a migration that adds such a child. `status()` gets its report from [`causes`] instead.
pub fn expect_covered_children<K: FeatureSpec>(check: &mut ProblemCollector) {
    if !check.wants_warnings {
        for refusal in children_without::<K>(check.table.oid) {
            check.refuse(refusal);
        }
    }
}

/// Returns an error for each inheritance child that lacks feature `K`. The newest child comes last,
/// because a rejected migration reports its last problem. TimescaleDB copies row triggers to its
/// chunks.
fn children_without<K: FeatureSpec>(table: Oid) -> impl DoubleEndedIterator<Item = ErrorReport> {
    let mut children = Vec::new();
    if !lookup::is_partitioned(table) {
        children = scan::with_descendants(table);
    }
    children.retain(|child| *child != table && !store::has::<K>(*child));
    children.sort_by_key(|child| child.to_u32());

    let names = children.into_iter().filter_map(RelationName::of);
    let names = names.filter(|name| !name.schema.starts_with("_timescaledb"));
    names.map(move |child| {
        let table = Table::existing(table).name.to_string();
        errors::child_without_feature(K::engine().noun, &table, &child.to_string())
    })
}

/// Warns in a create call. A module's script stays silent, because `status()` reports its tables.
pub fn warn(engine: &Engine, table: &Table) {
    if module_script::is_running() {
        return;
    }
    for bypass in Bypass::all_of(table.oid) {
        if let Some(warning) = bypass.describe(engine, table) {
            warning.report(PgLogLevel::WARNING);
        }
    }
}

/// Returns the problems that `attachments()` and `status()` report for an existing feature.
pub fn causes(part: &Attachment) -> Vec<Cause> {
    let mut causes = Vec::new();
    for mut bypass in Bypass::all_of(part.table.oid) {
        match &mut bypass {
            // The owner may have set the feature up on each child too.
            Bypass::InheritanceChildren(children) => {
                children
                    .retain(|child| !triggers::names_on(*child).contains(&part.triggers[0].name));
            }
            Bypass::ForeignPartitions(_) => (),
            Bypass::Subscription(subscription) => {
                if !was_created_here(part, subscription) {
                    continue;
                }
            }
        }

        if let Some(warning) = bypass.describe(part.engine, &part.table) {
            causes.push(Cause::Bypassed(BypassedTriggers {
                sentence: warning.message().to_owned(),
                advice: warning.hint().unwrap_or_default().to_owned(),
                is_error: part.engine.must_see_all_writes,
            }));
        }
    }
    causes
}

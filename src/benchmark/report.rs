//! The trigger function of benchmarks. It reports people whose rows changed to the next refresh, and hides the blocks of
//! people who withdrew. It only inserts into tables without keys: writers wait neither for each other nor for a refresh.

use super::name::{Name, with_settings};
use crate::error;
use crate::pg::catalog;
use crate::pg::context::as_role_restricted;
use crate::pg::row::{Row, Stored, is_same};
use crate::pg::statement::Statement;
use crate::pg::transaction;
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::spec::{self, Holds};
use pgrx::datum::Uuid;
use pgrx::prelude::*;
use rustc_hash::FxHashMap;
use std::cell::RefCell;

/// Reports the changes of one table to one benchmark. Each backend keeps one per trigger.
struct Reporter {
    benchmark: Name,
    table: pg_sys::Oid,
    owner: pg_sys::Oid,
    holds: Holds,
    /// The column with the person's id.
    subject: Stored,
    /// The columns `enabled` and `category` of the consent table, and the category that counts.
    consent: Option<([Stored; 2], String)>,
    columns: Vec<Stored>,
    hide: Statement,
    hide_if_outdated: Statement,
}

/// Hides the block of person $1 unless it still describes the person, who must be in the source and in the group. After
/// a deletion, $2, the block must also publish one of the values that are left. The row lists these in `kept`, because a
/// refresh
/// may be publishing the deleted value now. A person without a block is hidden, too: a refresh may be forming one.
const HIDE_IF_OUTDATED: &str = "
INSERT INTO <withdrawn> SELECT * FROM (SELECT $1, coalesce((
    SELECT ARRAY(SELECT bucket FROM (
        SELECT bucket, first_value(dimensions) OVER (ORDER BY observed_at DESC NULLS LAST, value DESC) AS dimensions
        FROM <source> WHERE subject = $1) AS source WHERE NOT EXISTS (
        SELECT FROM unnest(block.label, source.dimensions) AS dimension (wanted, found)
        WHERE wanted IS NOT NULL AND wanted IS DISTINCT FROM found))
    FROM <people> AS person JOIN <blocks> AS block USING (block) WHERE person.subject = $1), '{}')) AS person (subject, kept)
WHERE $2 OR kept = '{}'";

impl Remembered for Reporter {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.table == table
    }
}

/// A transaction and the people whom it has yet to put into queues, by the owner of the changed table and the benchmark.
type Noted = (
    Option<pg_sys::TransactionId>,
    FxHashMap<(pg_sys::Oid, Name), Vec<Uuid>>,
);

thread_local! {
    static REPORTERS: &'static Registry<Reporter> = Registry::leak();
    static NOTED: RefCell<Noted> = RefCell::default();
}

/// Reports the row that fired the trigger.
pub fn report(trigger: &PgTrigger) {
    let identity = catalog::trigger_identity(trigger);
    let reporter = REPORTERS.with(|known| known.get(identity.oid, || Reporter::new(trigger)));
    let rows = Row::old_and_new(trigger);
    let [old, new] = [&rows.0, &rows.1].map(|row| reporter.person(row.as_ref()?));
    // A WHEN clause would cost more: PostgreSQL parses it for each statement.
    let (mut is_changed, mut is_deletion) = (old != new, old != new);
    if let ((Some(before), Some(after)), None) = (&rows, &reporter.consent) {
        for column in &reporter.columns {
            let (before, after) = (before.value(*column), after.value(*column));
            is_changed |= !is_same(*column, before, after);
            is_deletion |= before.is_some() && after.is_none();
        }
    }
    let people = old.into_iter().chain(new.filter(|_| new != old));
    as_role_restricted(reporter.owner, || match (trigger.op(), reporter.holds) {
        (Ok(PgTriggerOperation::Truncate), _) => reporter.hide(None),
        _ if !is_changed => (),
        (Ok(PgTriggerOperation::Insert), Holds::Consent | Holds::Value) => {
            people.for_each(|person| reporter.note(person));
        }
        (_, Holds::Consent) => people.for_each(|person| reporter.hide(Some(person))),
        _ => {
            // A deleted value must not stay published. A changed one may, until the block is released again.
            for person in people {
                reporter.hide_if_outdated(person, is_deletion && old == Some(person));
            }
        }
    });
}

/// Puts the noted people into the queues. In a subtransaction they stay noted, because a rollback would undo the INSERT.
pub fn enqueue_noted() {
    let (noted_by, noted) = NOTED.with_borrow(Clone::clone);
    let noted = noted.into_iter().filter(|_| noted_by == transaction::id());
    for ((owner, benchmark), people) in noted {
        // The transaction may have dropped the benchmark.
        if benchmark.oid("queue").is_some() {
            let statement = benchmark.sql("INSERT INTO <queue> SELECT pg_catalog.unnest($1)");
            as_role_restricted(owner, || Spi::run_with_args(&statement, &[people.into()]))
                .unwrap_or_else(|failure| error::spi(failure));
        }
    }
    if transaction::id() == Some(transaction::current()) {
        NOTED.take();
    }
}

impl Reporter {
    fn new(trigger: &PgTrigger) -> Reporter {
        let table = catalog::trigger_identity(trigger).relation;
        let arguments = trigger.extra_args().unwrap_or_default();
        let trigger = trigger.name().unwrap_or_default();
        let spec: spec::Benchmark = spec::read(trigger, table.name(), &arguments);
        let benchmark = Name {
            schema: spec.schema.unwrap_or_else(|| table.namespace().to_owned()),
            table: spec.name,
        };
        let columns = table.tuple_desc();
        let columns = columns.iter().filter(|column| !column.is_dropped());
        let stored = |name: &str| catalog::stored(&catalog::column(&table, name));
        let consent = || (["enabled", "category"].map(stored), spec.category);
        let hide = benchmark.sql("INSERT INTO <withdrawn> VALUES ($1)");
        let hide_if_outdated = benchmark.sql(HIDE_IF_OUTDATED);
        Reporter {
            benchmark,
            table: table.oid(),
            owner: catalog::owner(&table),
            holds: spec.holds,
            subject: stored(&spec.subject),
            consent: (spec.holds == Holds::Consent).then(consent),
            columns: columns.map(|column| stored(column.name())).collect(),
            hide: Statement::new(hide, &[pg_sys::UUIDOID]),
            hide_if_outdated: Statement::new(hide_if_outdated, &[pg_sys::UUIDOID, pg_sys::BOOLOID]),
        }
    }

    /// Hides the block of a person, or all blocks.
    fn hide(&self, person: Option<Uuid>) {
        Spi::connect_mut(|client| self.hide.execute(client, &[person.into()]));
    }

    fn hide_if_outdated(&self, person: Uuid, is_deletion: bool) {
        let arguments = [person.into(), is_deletion.into()];
        let run = || Spi::connect_mut(|client| self.hide_if_outdated.execute(client, &arguments));
        if with_settings(run) == 0 {
            self.note(person);
        }
    }

    /// Notes a person for the queue. One INSERT before the commit costs less than one per row.
    fn note(&self, person: Uuid) {
        NOTED.with_borrow_mut(|(noted_by, noted)| {
            if *noted_by != transaction::id() {
                (*noted_by, *noted) = (transaction::id(), FxHashMap::default());
                transaction::before_commit(enqueue_noted);
            }
            let benchmark = (self.owner, self.benchmark.clone());
            noted.entry(benchmark).or_default().push(person);
        });
    }

    /// Returns the person of a row. A row of the consent table has one only while it gives the consent.
    fn person(&self, row: &Row) -> Option<Uuid> {
        let counts = self.consent.iter().all(|([enabled, category], wanted)| {
            let is_wanted = |found: String| found.trim_end() == wanted.trim_end();
            row.get(*enabled) == Some(true) && row.text(*category).is_some_and(is_wanted)
        });
        row.get(self.subject).filter(|_| counts)
    }
}

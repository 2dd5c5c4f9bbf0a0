//! Refreshes a benchmark: reads the changed values, retires or renews the affected blocks, and forms new blocks.
//!
//! A block is a fixed set of at least k people who enter and leave the published figures together.
//! `docs/details/benchmark-privacy.md` defines the other terms.

use super::blocks::{Blocks, Series};
use super::scan::{OutsideRange, ScanPurpose, SourceScan};
use super::{first_build, renewal, statements as sql, waiting};
use crate::engines::benchmark::accuracy::totals;
use crate::engines::benchmark::changes::{hidden, report};
use crate::engines::benchmark::compat::Layout;
use crate::engines::benchmark::name::{BenchmarkName, collect_rows, fill_placeholder};
use crate::engines::benchmark::options;
use crate::engines::benchmark::person_id::{IdType, PersonId};
use crate::engines::benchmark::setup::{anonymous, checks, definition, unwatched};
use crate::error;
use crate::pg::query::{self, Record};
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

struct Refresh<'a> {
    name: &'a BenchmarkName,
    blocks: Blocks<'a>,
    dimensions: usize,
    /// The queue names all people who changed.
    is_incremental: bool,
    /// `min_k` exceeds the benchmark's own k.
    is_k_raised: bool,
    /// The memory has an entry for all people.
    is_everybody_in_cooldown: bool,
    /// All series have their monthly deal.
    is_monthly: bool,
}

/// The triggers' reports since the last refresh.
#[derive(Default)]
struct Reports {
    /// None means all people.
    changed: Option<Vec<PersonId>>,
    hidden: Vec<i32>,
    /// All figures are hidden, because any value may have been deleted.
    is_suspended: bool,
}

/// Refreshes the benchmark. Returns false, with a message, if another session is refreshing it or its source is gone.
pub fn refresh(name: &str, full: bool) -> bool {
    let name = BenchmarkName::find(name);
    name.require_owner();
    if !name.is_complete() {
        error::benchmark::no_source(&name.view()).report(PgLogLevel::WARNING);
        return false;
    }
    name.owner_switch().run(|| {
        let Some(refresh) = Refresh::begin(&name) else {
            let name = name.view();
            notice!("benchmark {name} is being refreshed by another session");
            return false;
        };
        refresh.run(full);
        true
    })
}

impl Refresh<'_> {
    fn begin(name: &BenchmarkName) -> Option<Refresh<'_>> {
        definition::restore(name);
        let read = |row: &Record| {
            let flags = [2, 3, 4, 6].map(|column| row.value::<bool>(column));
            (row.value::<i32>(1), flags, row.get::<bool>(5))
        };
        let (dimensions, flags, is_due) = name.rows(sql::LOCK, &[], read).pop()?;
        let [
            is_incremental,
            is_k_raised,
            is_everybody_in_cooldown,
            is_new_day,
        ] = flags;
        let may_miss_changes = is_incremental
            && (is_new_day || is_due == Some(true))
            && unwatched::has_unwatched_input(name);
        // Tables of earlier releases cannot store a monthly deal.
        let is_first = is_due.is_none() && name.layout() >= Layout::V0_4;
        Some(Refresh {
            name,
            blocks: Blocks::open(name, options::shows_unanimous(name))?,
            dimensions: dimensions as usize,
            is_incremental: is_incremental && !is_first && !may_miss_changes,
            is_k_raised,
            is_everybody_in_cooldown,
            is_monthly: is_first || is_due == Some(true),
        })
    }

    fn run(self, full: bool) {
        let name = self.name;
        let blocks = &self.blocks;
        report::flush_unqueued();
        let reports = self.take_reports(full);
        if anonymous::are_excluded(name) {
            blocks.execute(
                anonymous::ENQUEUE,
                &[blocks.id_type.array(reports.changed.as_ref())],
            );
        }
        let before = self.sizes();
        let is_partial = reports.changed.is_some();
        let mut outside = OutsideRange::Possible;
        if is_partial {
            self.apply(&reports, reports.changed.as_ref());
        } else {
            outside = self.apply_whole_source(&reports);
        }
        let mut doubled = self.doubled_since(&before);
        // An unwatched table may have brought a whole series, of which this refresh has met only the changed people.
        if is_partial && !doubled.is_empty() && unwatched::has_unwatched_input(name) {
            outside = self.apply_whole_source(&Reports::default());
            doubled = self.doubled_since(&before);
        }
        let has_monthly = self.is_monthly || !doubled.is_empty();
        let is_monthly = |series: &Series| self.is_monthly || doubled.contains(series);
        let has_unfit = waiting::assign(blocks, self.dimensions, has_monthly, is_monthly);
        if name.layout() >= Layout::V0_4 {
            if has_unfit {
                renewal::free_members_for_unfit(blocks);
            }
            blocks.execute(sql::SCHEDULE, &[self.is_monthly.into()]);
        }
        blocks.execute(sql::FINISH, &[]);
        blocks.execute(sql::update_dates(name), &[]);
        // A refresh that doubles the people, such as the first one after an import, has read most of the source too.
        if !is_partial || !doubled.is_empty() {
            totals::store_verdicts(name, outside);
        }
    }

    /// Counts the people of each series, if doubling them would bring a monthly deal forward.
    fn sizes(&self) -> BTreeMap<Series, i64> {
        if self.is_monthly || self.name.layout() < Layout::V0_4 {
            return BTreeMap::new();
        }
        let read = |row: &Record| (row.text(1), row.value(2));
        BTreeMap::from_iter(self.name.rows(sql::SIZES, &[], read))
    }

    /// Returns the series that are new, or have at least twice their former people.
    fn doubled_since(&self, before: &BTreeMap<Series, i64>) -> BTreeSet<Series> {
        let mut sizes = self.sizes();
        sizes.retain(|series, now| *now > 0 && *now >= 2 * before.get(series).unwrap_or(&0));
        sizes.into_keys().collect()
    }

    /// Notes which of the changed people are ambiguous, and tells the caller how many such people there are.
    fn count_ambiguous(&self, changed: Option<&Vec<PersonId>>, found: &[PersonId]) {
        let name = self.name;
        let id_type = self.blocks.id_type;
        if name.layout() < Layout::V0_4 || (found.is_empty() && checks::ambiguous_people(name) == 0)
        {
            return;
        }
        let arguments = [id_type.array(changed), id_type.array(Some(found))];
        self.blocks.execute(sql::MARK_AMBIGUOUS, &arguments);
        let people = checks::ambiguous_people(name);
        if people > 0 {
            // A warning at every refresh would fill the server's log.
            let level = if found.is_empty() {
                PgLogLevel::NOTICE
            } else {
                PgLogLevel::WARNING
            };
            error::benchmark::ambiguous_people(&name.view(), people).report(level);
        }
    }

    fn take_reports(&self, full: bool) -> Reports {
        let mut changed = Vec::new();
        let mut hidden = Vec::new();
        let mut is_suspended = false;
        let statement = self.name.sql(&hidden::expand(self.name, sql::TAKE_REPORTS));
        collect_rows(&statement, &[], |row| match row.get(2) {
            Some(block) => hidden.push(block),
            None => {
                changed.push(self.blocks.id_type.read(row));
                is_suspended |= row.value::<bool>(3);
            }
        });
        let changed: Option<Vec<PersonId>> = if self.is_incremental && !full {
            changed.into_iter().collect()
        } else {
            None
        };
        Reports {
            changed,
            hidden,
            is_suspended,
        }
    }

    /// Fills an empty benchmark, or finds the changed people without relying on the triggers.
    fn apply_whole_source(&self, reports: &Reports) -> OutsideRange {
        let has_row = |table| {
            query::is_true(
                &self.name.sql(&format!("SELECT EXISTS (TABLE {table})")),
                &[],
            )
        };
        if has_row("<people>") {
            let scan = SourceScan::read(&self.blocks, ScanPurpose::Comparison);
            let outside = scan.outside;
            self.apply(reports, scan.differing_people(&self.blocks).as_ref());
            return outside;
        }

        if !self.name.has_series() && !has_row("<memory>") {
            let scan = SourceScan::read(&self.blocks, ScanPurpose::FirstBuild);
            let outside = scan.outside;
            if let Some(ambiguous) = first_build::fill(&self.blocks, scan) {
                self.count_ambiguous(None, &ambiguous);
                return outside;
            }
        }

        self.apply(reports, None);
        OutsideRange::Possible
    }

    /// Reads the values of `people`, and retires or renews blocks. `None` means all people.
    fn apply(&self, reports: &Reports, people: Option<&Vec<PersonId>>) {
        let blocks = &self.blocks;
        let id_type = blocks.id_type;
        let is_full = reports.changed.is_none();
        let changed = || id_type.array(people);

        // A source without `watch` may have no index. PostgreSQL then compares each `integer` id with
        // every element of a `bigint[]`, because it hashes the array only if the types are equal.
        let needs_cast = is_full && id_type == IdType::Integer;
        let source_id = if needs_cast {
            "subject::bigint"
        } else {
            "subject"
        };
        let statement = fill_placeholder(sql::READ, "source_id", source_id);
        let statement = self.name.sql(&anonymous::exclude(self.name, &statement));
        let mut left = Vec::new();
        let mut touched = Vec::new();
        let mut ambiguous = Vec::new();
        collect_rows(&statement, &[changed()], |row| {
            let list = if row.value(3) {
                &mut ambiguous
            } else {
                &mut left
            };
            list.extend(id_type.read(row));
            touched.extend(row.get::<i32>(2));
        });
        self.count_ambiguous(reports.changed.as_ref(), &ambiguous);
        blocks.execute(sql::RESTORE_COOLDOWNS, &[changed()]);
        if self.is_everybody_in_cooldown {
            let statement = fill_placeholder(sql::RESTORE_COOLDOWNS, "hash", "<everybody>");
            blocks.execute(&statement, &[changed()]);
        }

        // Checks only people who left or changed group. A changed value alone does not break a block.
        let checks_everybody = people.is_none() || reports.is_suspended;
        let left = || id_type.array((!checks_everybody).then_some(&left));
        let mut broken = blocks.execute(sql::BROKEN, &[left(), reports.is_suspended.into()]);
        if is_full || self.is_k_raised {
            broken.extend(blocks.execute(sql::TOO_SMALL, &[blocks.k.into()]));
        }
        broken.extend(&reports.hidden);
        blocks.suppress(broken);
        blocks.execute(sql::DELETE_DEPARTED, &[left()]);

        if is_full {
            touched = blocks.execute(sql::OUTDATED_BLOCKS, &[]);
        }
        renewal::renew(blocks, touched.clone());
        renewal::suppress_undone(blocks, touched);
    }
}

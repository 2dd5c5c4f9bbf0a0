//! Refreshes a benchmark: reads the changed people from its source query, suppresses or renews
//! their blocks, and forms new blocks.
//!
//! To *renew* a block is to publish its members' current values. The *monthly regrouping* puts
//! people from groups that are too small into wider ones, such as their city without their job.

use super::brackets_switch;
use crate::engines::benchmark::arithmetic::labels::Occasion;
use crate::engines::benchmark::brackets;
use crate::engines::benchmark::changes::{hidden, pending, queue};
use crate::engines::benchmark::objects::anonymous;
use crate::engines::benchmark::objects::exclusions::Exclusions;
use crate::engines::benchmark::objects::layout;
use crate::engines::benchmark::objects::name::{BenchmarkName, collect_rows, fill_placeholder};
use crate::engines::benchmark::objects::options;
use crate::engines::benchmark::objects::person_id::PersonId;
use crate::engines::benchmark::objects::statements as sql;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::publish::blocks::{Blocks, Series};
use crate::engines::benchmark::publish::drift::MemberDrift;
use crate::engines::benchmark::publish::scan::SourceScan;
use crate::engines::benchmark::publish::{
    checksum, drift, excluded, first_build, renewal, replaced_ids, waiting,
};
use crate::engines::benchmark::setup::{checks, definition, unwatched};
use crate::error;
use crate::pg::query::{self, Record};
use pgrx::prelude::*;
use std::collections::{BTreeMap, BTreeSet};

struct Refresh<'a> {
    name: &'a BenchmarkName,
    blocks: Blocks<'a>,
    dimensions: usize,
    /// The refresh relies on the triggers' queue instead of reading the whole source, unless `full`
    /// or a queued NULL overrides that.
    is_incremental: bool,
    /// The setting `community_core.min_k` exceeds the benchmark's own k, so existing blocks may be
    /// too small and must be checked.
    is_k_raised: bool,
    /// `<name>_memory` has the row that excludes everybody from new blocks for 30 days, as it does
    /// after `note_lost_commits()`.
    is_everybody_in_cooldown: bool,
    /// This refresh does the monthly regrouping in every series, because it is due or was never
    /// scheduled.
    is_monthly: bool,
    is_new_day: bool,
}

/// What the triggers have written to `<name>_queue` and `<name>_withdrawn` since the last refresh.
#[derive(Default)]
struct Reports {
    /// The people to read from the source again. `None` means all people.
    changed: Option<Vec<PersonId>>,
    /// The reported people, if the refresh reads the whole source although no report asks for it.
    expected: Option<Vec<PersonId>>,
    /// The blocks that readers already subtract because of a withdrawal. The refresh suppresses
    /// them.
    hidden: Vec<i32>,
    /// All statistics are hidden because any value may have been deleted, as after a TRUNCATE. The
    /// refresh then suppresses every block in which a member's rounded value has changed.
    is_suspended: bool,
}

/// The people whom a refresh has read without finding one usable latest value.
#[derive(Default)]
struct Irregular {
    /// They may have a latest value outside the range.
    outside: Vec<PersonId>,
    /// They have different values in several rows with their latest time, and are excluded.
    tied: Vec<PersonId>,
    /// Somebody has rows in several groups or repeats the latest value, and one of them counts.
    has_ambiguous: bool,
}

/// What [`sql::READ`] has returned, with a list for each of its words.
#[derive(Default)]
struct ReadPeople {
    left: Vec<PersonId>,
    members: Vec<MemberDrift>,
    ambiguous: Vec<PersonId>,
    tied: Vec<PersonId>,
    were_ambiguous: Vec<PersonId>,
    outside: Vec<PersonId>,
}

/// Refreshes the benchmark. Returns false, with a message, if another session is refreshing it, its
/// source view was dropped, or the view that `benchmark_table()` got as its target fails.
pub fn refresh(name: &str, full: bool) -> bool {
    let name = BenchmarkName::find(name);
    name.require_owner();
    if !name.is_complete() {
        error::benchmark::no_source(&name.view()).report(PgLogLevel::WARNING);
        return false;
    }

    name.owner_switch().run(|| {
        let Some(refresh) = Refresh::begin(&name) else {
            error::benchmark::refresh_is_running(&name.view()).report(PgLogLevel::NOTICE);
            return false;
        };
        pending::check_before_reading(&name);
        failure::run_refresh(&name, || {
            if let Some(value) = brackets::option::value(&name) {
                brackets_switch::refresh(&name, &value, full);
            } else {
                refresh.run(full);
            }
        })
    })
}

impl Refresh<'_> {
    fn begin(name: &BenchmarkName) -> Option<Refresh<'_>> {
        layout::make_usable(name);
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
        // A NULL `deal_in` means that no regrouping is scheduled yet, so do the first one now.
        let is_first = is_due.is_none();
        Some(Refresh {
            name,
            blocks: Blocks::open(name, options::shows_unanimous(name))?,
            dimensions: dimensions as usize,
            is_incremental: is_incremental && !is_first && !may_miss_changes,
            is_k_raised,
            is_everybody_in_cooldown,
            is_monthly: is_first || is_due == Some(true),
            is_new_day,
        })
    }

    fn run(self, full: bool) {
        let name = self.name;
        let blocks = &self.blocks;
        queue::flush();
        let reports = self.take_reports(full);
        if anonymous::are_excluded(name) {
            let changed = blocks.id_type.array(reports.changed.as_ref());
            name.read_many(|| blocks.execute(anonymous::ENQUEUE, &[changed]));
        }

        let before = self.sizes();
        let is_partial = reports.changed.is_some();
        let mut irregular = if is_partial {
            self.apply(&reports, reports.changed.as_ref())
        } else {
            self.apply_whole_source(&reports)
        };

        let mut doubled = self.doubled_since(&before);
        // A series whose number of people has doubled is regrouped at once, which needs all its
        // people. The queue may lack some if the source reads a table without our triggers, so read
        // the whole source first.
        if is_partial && !doubled.is_empty() && unwatched::has_unwatched_input(name) {
            irregular = self.apply_whole_source(&Reports::default());
            doubled = self.doubled_since(&before);
        }

        let has_monthly = self.is_monthly || !doubled.is_empty();
        let occasion = |series: &Series| {
            if self.is_monthly || doubled.contains(series) {
                Occasion::Monthly
            } else if self.is_new_day {
                Occasion::FirstOfDay
            } else {
                Occasion::Ordinary
            }
        };
        let has_unfit = waiting::assign(blocks, self.dimensions, has_monthly, occasion);
        if has_unfit {
            renewal::free_members_for_unfit(blocks);
        }

        blocks.execute(sql::SCHEDULE, &[self.is_monthly.into()]);
        blocks.execute(sql::FINISH, &[]);
        blocks.execute(sql::UPDATE_DATES, &[]);

        let tied_before = Exclusions::of(name).map_or(0, |stored| stored.tied);
        excluded::store(blocks, &irregular.outside, &irregular.tied);
        let tied = irregular.tied.len() as i64;
        self.report_ambiguous(irregular.has_ambiguous || tied > tied_before);
    }

    /// Counts the people of each series, because a series that doubles within one refresh is
    /// regrouped early. Returns an empty map if this refresh regroups anyway.
    fn sizes(&self) -> BTreeMap<Series, i64> {
        if self.is_monthly {
            return BTreeMap::new();
        }
        let read = |row: &Record| (row.text(1), row.value(2));
        BTreeMap::from_iter(self.name.rows(sql::SIZES, &[], read))
    }

    /// Returns the series that are new, or have at least twice as many people as in `before`.
    fn doubled_since(&self, before: &BTreeMap<Series, i64>) -> BTreeSet<Series> {
        let mut sizes = self.sizes();
        sizes.retain(|series, now| *now > 0 && *now >= 2 * before.get(series).unwrap_or(&0));
        sizes.into_keys().collect()
    }

    /// Records that among the `changed` people, those in `found` have several groups or several
    /// latest rows in the source.
    fn mark_ambiguous(&self, changed: Option<&Vec<PersonId>>, found: &[PersonId]) {
        let id_type = self.blocks.id_type;
        if !found.is_empty() || checks::ambiguous_people(self.name) > 0 {
            let arguments = [id_type.array(changed), id_type.array(Some(found))];
            self.blocks.execute(sql::MARK_AMBIGUOUS, &arguments);
        }
    }

    /// Sends the client the number of people with several groups or latest rows, unless it is 0.
    /// Repeating a warning at every refresh would fill the server's log, so it is only a notice
    /// unless this refresh has found such a person.
    fn report_ambiguous(&self, has_found: bool) {
        let people = checks::ambiguous_people(self.name);
        if people > 0 {
            let level = if has_found {
                PgLogLevel::WARNING
            } else {
                PgLogLevel::NOTICE
            };
            let people = error::benchmark::people(people);
            error::benchmark::ambiguous_people(&self.name.view(), &people).report(level);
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

        // A queued NULL stands for all people, and makes `collect` return `None`.
        let reported: Option<Vec<PersonId>> = changed.into_iter().collect();
        let (changed, expected) = if self.is_incremental && !full {
            (reported, None)
        } else {
            (None, reported)
        };
        Reports {
            changed,
            expected,
            hidden,
            // Under a view, deleting rows changes a value like any other write.
            is_suspended: is_suspended && PersonView::of(self.name).is_none(),
        }
    }

    /// Reads the whole source without relying on the triggers' queue, and fills an empty benchmark
    /// or applies the differences.
    fn apply_whole_source(&self, reports: &Reports) -> Irregular {
        let irregular = self.apply_differences(reports);
        drift::recount(self.name);
        irregular
    }

    fn apply_differences(&self, reports: &Reports) -> Irregular {
        let has_row = |table| {
            let query = self.name.sql(&format!("SELECT EXISTS (TABLE {table})"));
            query::is_true(&query, &[])
        };
        let has_people = has_row("<people>");
        if has_people
            && let Some(expected) = &reports.expected
            && checksum::confirm(&self.blocks, expected)
        {
            return self.apply(reports, Some(expected));
        }
        if !has_people && (self.name.has_series() || has_row("<memory>")) {
            return self.apply(reports, None);
        }

        let mut scan = SourceScan::read(&self.blocks);
        let outside = std::mem::take(&mut scan.outside);
        let irregular = if has_people {
            self.apply(reports, scan.differing_people(&self.blocks).as_ref())
        } else if first_build::fill(&self.blocks, scan) {
            self.mark_ambiguous(None, &[]);
            Irregular::default()
        } else {
            self.apply(reports, None)
        };
        Irregular {
            outside,
            ..irregular
        }
    }

    /// Copies the values of `people` from the source to `<name>_people`. `None` means all people.
    fn read(&self, people: Option<&Vec<PersonId>>) -> ReadPeople {
        let id_type = self.blocks.id_type;
        let Some(source_id) = self.name.source_id() else {
            error::raise(error::benchmark::no_source(&self.name.view()));
        };
        let fitting = people.map(|all| all.iter().filter(|id| source_id.fits(id)));
        let arguments = [id_type.array(people), id_type.array(fitting)];
        let statement = fill_placeholder(sql::READ, "list", &source_id.list_type());
        let statement = self.blocks.source_sql(&statement);

        let mut read = ReadPeople::default();
        let keep = |row: &Record| {
            let list = match row.bytes(2) {
                Some(b"left") => &mut read.left,
                Some(b"ambiguous") => &mut read.ambiguous,
                Some(b"tied") => &mut read.tied,
                Some(b"was ambiguous") => &mut read.were_ambiguous,
                Some(b"outside") => &mut read.outside,
                _ => {
                    return read.members.push(MemberDrift {
                        block: row.value(3),
                        before: row.value(4),
                        after: row.value(5),
                    });
                }
            };
            list.extend(id_type.read(row));
        };
        self.name
            .read_many(|| collect_rows(&statement, &arguments, keep));
        read
    }

    /// Reads the values of `people` from the source, and suppresses or renews their blocks. `None`
    /// means all people. A full refresh must call [`drift::recount`] afterwards.
    fn apply(&self, reports: &Reports, people: Option<&Vec<PersonId>>) -> Irregular {
        let blocks = &self.blocks;
        let id_type = blocks.id_type;
        let is_full = reports.changed.is_none();
        let changed = || id_type.array(people);

        let never_published = replaced_ids::never_published(blocks);
        let read = self.read(people);
        if is_full {
            self.mark_ambiguous(None, &read.ambiguous);
        } else {
            drift::follow(self.name, &read.members);
            let affected = [&read.ambiguous[..], &read.were_ambiguous].concat();
            self.mark_ambiguous(Some(&affected), &read.ambiguous);
        }

        blocks.execute(sql::RESTORE_COOLDOWNS, &[changed()]);
        if self.is_everybody_in_cooldown {
            let statement = fill_placeholder(sql::RESTORE_COOLDOWNS, "hash", "<everybody>");
            blocks.execute(&statement, &[changed()]);
        }

        let has_replaced_ids = replaced_ids::never_published(blocks) > never_published
            && replaced_ids::are_most_gone(blocks, read.left.len());

        // To find the blocks that lost a member, it is usually enough to check the people who left
        // or changed group. After a TRUNCATE (`is_suspended`), a changed value counts as a loss
        // too.
        let checks_everybody = people.is_none() || reports.is_suspended;
        let left = || id_type.array((!checks_everybody).then_some(&read.left));
        let mut broken = blocks.execute(sql::BROKEN, &[left(), reports.is_suspended.into()]);
        if is_full || self.is_k_raised {
            broken.extend(blocks.execute(sql::TOO_SMALL, &[blocks.k.into()]));
        }
        broken.extend(&reports.hidden);
        blocks.suppress(broken);
        blocks.execute(sql::DELETE_DEPARTED, &[left()]);
        if has_replaced_ids {
            replaced_ids::start_cooldown(blocks);
        }

        let touched: Vec<i32> = if is_full {
            self.name
                .indexed_rows(sql::OUTDATED_BLOCKS, &[], |row| row.value(1))
        } else {
            read.members.iter().map(|member| member.block).collect()
        };
        renewal::renew(blocks, touched.clone());
        renewal::suppress_undone(blocks, touched);
        Irregular {
            outside: read.outside,
            tied: read.tied,
            has_ambiguous: !read.ambiguous.is_empty(),
        }
    }
}

//! Refreshes a benchmark: reads the changed values, retires or renews the affected blocks, and forms new blocks.
//!
//! A block is a fixed set of at least k people who enter and leave the published figures together.
//! `docs/glossary.md` defines label, bucket, deal, retire and rest.

use super::blocks::Blocks;
use super::name::Name;
use super::subject::Subject;
use super::{anonymous, definition, form, hidden, renewal, report, statements as sql};
use crate::error;
use crate::pg::record::Record;
use crate::pg::statement::each_row;
use crate::pg::transaction;
use pgrx::prelude::*;
use std::cell::OnceCell;

struct Refresh<'a> {
    name: &'a Name,
    blocks: Blocks<'a>,
    dimensions: i32,
    /// The queue names all people who changed.
    is_incremental: bool,
    /// `min_k` exceeds the benchmark's own k.
    is_k_raised: bool,
    /// The memory has an entry for all people.
    is_resting: bool,
}

/// The triggers' reports since the last refresh.
struct Reports {
    /// None means all people.
    changed: Option<Vec<Subject>>,
    hidden: Vec<i32>,
    /// All figures are hidden, because any value may have been deleted.
    is_suspended: bool,
}

/// Refreshes the benchmark. Returns false, with a message, if another session is refreshing it or its source is gone.
pub fn refresh(name: &str, full: bool) -> bool {
    let name = Name::find(name);
    name.require_owner();
    if !name.is_complete() {
        error::benchmark::no_source(&name.view()).report(PgLogLevel::WARNING);
        return false;
    }
    name.as_owner(|| {
        let refresh = Refresh::begin(&name);
        if refresh.is_none() {
            let name = name.view();
            notice!("benchmark {name} is being refreshed by another session");
        }
        refresh.map(|refresh| refresh.run(full)).is_some()
    })
}

impl Refresh<'_> {
    fn begin(name: &Name) -> Option<Refresh<'_>> {
        // Assigns a transaction id, so that the following statements may write and see each other's changes.
        transaction::current();
        definition::restore(name);
        let id_type = name.id_type();
        let read = |row: &Record| Refresh {
            name,
            blocks: Blocks {
                name,
                id_type,
                k: row.value(1),
                is_bounded: row.value(4),
                usual: OnceCell::new(),
            },
            dimensions: row.value(2),
            is_incremental: row.value(3),
            is_k_raised: row.value(5),
            is_resting: row.value(6),
        };
        name.rows(sql::LOCK, &[], read).pop()
    }

    fn run(self, full: bool) {
        let (name, blocks) = (self.name, &self.blocks);
        report::enqueue_noted();
        let reports = self.take_reports(full);
        if anonymous::are_left_out(name) {
            blocks.execute(
                anonymous::ENQUEUE,
                &[blocks.id_type.array(reports.changed.as_ref())],
            );
        }
        if reports.changed.is_none() && name.rows(sql::IS_EMPTY, &[], |row| row.value(1))[0] {
            form::first(blocks, &anonymous::leave_out(name, sql::FROM_SOURCE));
        } else {
            self.apply(reports);
        }
        if form::further(blocks, sql::BY_COMBINATION).has_unfit {
            renewal::free_members_for_unfit(blocks);
        }
        while self.dimensions > 1 && form::further(blocks, sql::BY_DIMENSION).has_formed {}
        blocks.execute(sql::FINISH, &[]);
        blocks.execute(
            if name.is_migrated() {
                sql::DATE
            } else {
                sql::DATE_UNMIGRATED
            },
            &[],
        );
    }

    fn take_reports(&self, full: bool) -> Reports {
        let (mut changed, mut hidden, mut is_suspended) = (Vec::new(), Vec::new(), false);
        let statement = self.name.sql(&hidden::expand(self.name, sql::TAKE));
        each_row(&statement, &[], |row| match row.get(2) {
            Some(block) => hidden.push(block),
            None => {
                changed.push(self.blocks.id_type.read(row));
                is_suspended |= row.value::<bool>(3);
            }
        });
        let changed: Option<Vec<Subject>> = changed.into_iter().collect();
        Reports {
            changed: changed.filter(|_| self.is_incremental && !full),
            hidden,
            is_suspended,
        }
    }

    /// Reads the changed people's values, and retires or renews blocks.
    fn apply(&self, reports: Reports) {
        let (blocks, id_type) = (&self.blocks, self.blocks.id_type);
        let changed = || id_type.array(reports.changed.as_ref());
        let (mut left, mut touched) = (Vec::new(), Vec::new());
        let statement = self.name.sql(&anonymous::leave_out(self.name, sql::READ));
        each_row(&statement, &[changed()], |row| {
            left.extend(id_type.read(row));
            touched.extend(row.get::<i32>(2));
        });
        blocks.execute(sql::REMEMBER, &[changed()]);
        if self.is_resting {
            let statement = sql::REMEMBER.replace("<hash>", "<everybody>");
            blocks.execute(&statement, &[changed()]);
        }

        // Checks only people who left or changed group. A changed value alone does not break a block.
        let left = || id_type.array(reports.changed.as_ref().map(|_| &left));
        let mut broken = blocks.execute(sql::BROKEN, &[left(), reports.is_suspended.into()]);
        if reports.changed.is_none() || self.is_k_raised {
            broken.extend(blocks.execute(sql::TOO_SMALL, &[blocks.k.into()]));
        }
        blocks.retire([broken, reports.hidden].concat());
        blocks.execute(sql::FORGET, &[left()]);
        renewal::renew(blocks, touched);
    }
}

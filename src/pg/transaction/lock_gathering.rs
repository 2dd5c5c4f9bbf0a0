//! Collects the locks of several busy tables one by one, and lets blocked requests finish.
//!
//! `create_rollup()` needs `posts` and `likes`, and has acquired `posts`. A request has written
//! `likes`, and now waits for `posts`. If the call simply waited for `likes`, neither could go on.
//! So it waits in slices of a few milliseconds, and reads PostgreSQL's lock table before each. It
//! sees that a holder of `likes` waits for `posts`, and releases `posts`. The request commits, and
//! the call acquires `likes` and then `posts` again. With thirty tables, it would have kept the
//! other 28 meanwhile, so that fewer and fewer requests compete with it.
//!
//! Each slice joins the end of the lock's queue, and the requests that queued behind the previous
//! slice pass it. Slow requests can therefore defeat a gathering, and [`super::table_lock`]
//! alternates it with a round that keeps its place.
//!
//! A standby does not learn of such a release, but keeps the lock no longer than the round could
//! have kept it on the primary. A gathering that succeeds has acquired every released lock again,
//! and one that fails is rolled back.
//!
//! This is needed until PostgreSQL can wait for several locks at once. The test is
//! `a_call_releases_only_the_table_that_a_blocking_request_needs`.

use super::lock_manager::{self, TableLock};
use super::subtransaction::keep_if_ok;
use crate::pg::limited::in_scratch_memory;
use pgrx::pg_sys::{self, LOCKMASK, LOCKMODE, Oid};
use rustc_hash::FxHashSet;
use std::time::{Duration, Instant};

/// The first wait for a missing table. It doubles after each slice for which nothing was released.
const FIRST_SLICE: Duration = Duration::from_millis(4);

pub(super) struct FailedGathering {
    /// The lock that was awaited when the round ended.
    pub obstacle: TableLock,
    /// True if short requests defeated the round, rather than a long transaction or autovacuum: it
    /// released a table, and its first wait was shorter than `deadlock_timeout`.
    pub is_contended: bool,
}

/// Acquires all `locks` or none. Waits for `first` until `deadline` while it holds no other, and
/// then spends one round on the others.
pub(super) fn gather(
    locks: &[TableLock],
    first: TableLock,
    deadline: Option<Instant>,
) -> Result<(), FailedGathering> {
    // Each slice is a subtransaction, whose lock passes to the parent transaction and not to the
    // running portal. Only the current resource owner can release a lock, so the parent must be a
    // subtransaction of our own. Its rollback releases all locks of a failed round.
    keep_if_ok(|| {
        let start = Instant::now();
        lock_manager::wait_for(first, deadline);
        let was_short = start.elapsed() < lock_manager::deadlock_timeout();

        let mut gathering = Gathering {
            held: vec![first],
            missing: locks.iter().copied().filter(|one| *one != first).collect(),
            end: lock_manager::end_of_round(deadline),
            has_released: false,
        };
        gathering.run().map_err(|obstacle| FailedGathering {
            obstacle,
            is_contended: was_short && gathering.has_released,
        })
    })
}

struct Gathering {
    held: Vec<TableLock>,
    /// The first of these is awaited next. A released lock goes to the end.
    missing: Vec<TableLock>,
    end: Instant,
    has_released: bool,
}

impl Gathering {
    /// Acquires the missing locks, or returns the one that it awaited at the end of the round.
    fn run(&mut self) -> Result<(), TableLock> {
        loop {
            let free = self
                .missing
                .extract_if(.., |one| lock_manager::try_lock(*one));
            self.held.extend(free);

            let Some(&busy) = self.missing.first() else {
                return Ok(());
            };
            if !self.wait_in_slices(busy) {
                return Err(busy);
            }
            self.held.push(self.missing.remove(0));
        }
    }

    /// Returns false if the round ends before `lock` is acquired.
    fn wait_in_slices(&mut self, lock: TableLock) -> bool {
        let mut slice = FIRST_SLICE;
        loop {
            let has_released = self.release_for_blockers();
            self.has_released |= has_released;

            let now = Instant::now();
            if now >= self.end {
                return false;
            }
            // With nothing left to release, there is no reason to lose our place in the queue.
            let end_of_slice = if self.held.is_empty() {
                self.end
            } else {
                self.end.min(now + slice)
            };
            if lock_manager::lock_by(&[lock], end_of_slice) {
                return true;
            }
            if !has_released {
                slice *= 2;
            }
        }
    }

    /// Releases the tables awaited by sessions that block a missing lock. Returns false if there
    /// are none.
    fn release_for_blockers(&mut self) -> bool {
        let awaited = awaited_by_blockers_of(&self.missing);
        let held_before = self.held.len();
        for lock in self
            .held
            .extract_if(.., |(table, _)| awaited.contains(table))
        {
            lock_manager::unlock(lock);
            self.missing.push(lock);
        }
        self.held.len() < held_before
    }
}

/// Returns the relations awaited by the sessions whose locks conflict with one of `wanted`.
fn awaited_by_blockers_of(wanted: &[TableLock]) -> FxHashSet<Oid> {
    let all = session_locks();
    let blockers: FxHashSet<_> = all
        .iter()
        .filter(|one| wanted.iter().any(|lock| one.blocks(*lock)))
        .map(|one| one.session)
        .collect();
    all.iter()
        .filter(|one| one.is_waiting && blockers.contains(&one.session))
        .map(|one| one.relation)
        .collect()
}

/// What one process holds or awaits on one relation.
struct SessionLock {
    /// The process id. A parallel worker has that of its leader.
    session: i32,
    relation: Oid,
    held_modes: LOCKMASK,
    is_waiting: bool,
}

impl SessionLock {
    fn blocks(&self, (relation, mode): TableLock) -> bool {
        let modes = pg_sys::AccessShareLock as LOCKMODE..=pg_sys::AccessExclusiveLock as LOCKMODE;
        let mut held = modes.filter(|held| self.held_modes & (1 << held) != 0);
        // SAFETY: the first argument indexes the conflict table, which covers all these modes.
        self.relation == relation
            && held.any(|held| unsafe { pg_sys::DoLockModesConflict(held, mode) })
    }
}

/// Returns the locks of all sessions on this database's relations, as `pg_locks` shows them.
fn session_locks() -> Vec<SessionLock> {
    let mut found = Vec::new();
    // SAFETY: GetLockStatusData copies the lock table into the current memory context, under the
    // lock manager's own locks. `locks` is never NULL, and has `nelements` initialized elements.
    // The first two fields of a relation's tag are its database and its OID.
    in_scratch_memory(|| unsafe {
        let copy = *pg_sys::GetLockStatusData();
        for lock in std::slice::from_raw_parts(copy.locks, copy.nelements as usize) {
            if lock.locktag.locktag_type == pg_sys::LockTagType::LOCKTAG_RELATION as u8
                && lock.locktag.locktag_field1 == pg_sys::MyDatabaseId.to_u32()
            {
                found.push(SessionLock {
                    session: lock.leaderPid,
                    relation: lock.locktag.locktag_field2.into(),
                    held_modes: lock.holdMask,
                    is_waiting: lock.waitLockMode != pg_sys::NoLock as LOCKMODE,
                });
            }
        }
    });
    found
}

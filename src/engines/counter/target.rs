//! Applies the written rows of one child to one table of parents. It locks the parents in order, and updates each group.

use super::changes::{self, Delta, Sets, new_parents_name};
use super::figure::Method;
use super::group::{Group, Key, each};
use super::orphans;
use super::recount::require_latest;
use crate::error::{self, counter as errors};
use crate::pg::catalog::operators;
use crate::pg::catalog::{self, Column};
use crate::pg::context::with_settings;
use crate::pg::rows::row::Stored;
use crate::pg::rows::row_set::{Changes, RowSet};
use crate::pg::statement::Statement;
use crate::pg::transaction::advisory_lock::{self, Of};
use crate::pg::transaction::latest_snapshot;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Oid};
use pgrx::spi::SpiClient;
use rustc_hash::FxHashMap;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

/// The groups of one child that have the same parent and timing.
pub struct Target {
    pub groups: Vec<Group>,
    /// The columns of the child that the groups read.
    pub reads: Vec<String>,
    /// The same columns in the table of the plan's trigger, which may be a partition.
    stored: OnceCell<Vec<Stored>>,
    /// No other target of this backend has this number.
    id: u64,
    work: RefCell<FxHashMap<Sets, Rc<Work>>>,
    /// The statements that lock the parents of this target and of others.
    joint_locks: RefCell<FxHashMap<Combination, Rc<Statement>>>,
    renewals: OnceCell<Vec<Renewal>>,
}

/// The numbers of some targets, each with the sets that it has.
type Combination = Vec<(u64, Sets)>;

const MOST_JOINT_LOCKS: usize = 32;
/// Locking parents fails after other sessions have replaced one so many times in a row.
const MOST_LOCK_ATTEMPTS: usize = 100;

thread_local! {
    static LAST_ID: Cell<u64> = const { Cell::new(0) };
}

/// The statements for one combination of sets.
struct Work {
    single: Option<Single>,
    /// Locks the parent of one inserted or deleted child by these columns, which costs less than `lock`.
    lock_one: Option<(Vec<Column>, Statement)>,
    lock: Statement,
    /// One for each group.
    updates: Vec<Update>,
}

struct Update {
    apply: Statement,
    correct: Statement,
    orphans: Statement,
    any_not_finite: Option<Statement>,
}

/// The statements for one inserted or deleted child, whose parent needs no lock in advance.
struct Single {
    key: Vec<Column>,
    add: Statement,
    try_lock: Statement,
    /// Finds out whether the child counts, unless every child does.
    any_change: Option<Statement>,
}

/// The statements that recount one group for new parents.
struct Renewal {
    parents: String,
    hashes: Statement,
    correct: Statement,
    correct_without_key: Option<Statement>,
}

fn statement(sql: String) -> Statement {
    Statement::new(sql, &[])
}

/// Returns the child's key among the columns of the rows, and its types. A partition may have its columns in another order
/// than the partitioned table.
fn child_key(group: &Group, rows: &RowSet) -> (Vec<Column>, Vec<Oid>) {
    let column = |key: &Key| catalog::column(&rows.table, &key.child_column.name);
    let key = Vec::from_iter(group.keys.iter().map(column));
    let types = key.iter().map(|column| column.type_oid).collect();
    (key, types)
}

/// Runs a statement of [`changes::lock`] until it has locked each parent that it found. Returns their number.
pub fn lock_all(client: &mut SpiClient, lock: &Statement, rows: i64, parent: &str) -> i64 {
    for _ in 0..MOST_LOCK_ATTEMPTS {
        let (mut locked, mut found) = (0_i64, 0_i64);
        lock.each_sized(client, rows, &[], |row| {
            (locked, found) = (row.value(1), row.value(2))
        });
        if locked >= found {
            return locked;
        }
    }
    error::raise(errors::parent_is_newer(parent))
}

impl Target {
    pub fn new(group: Group) -> Target {
        LAST_ID.set(LAST_ID.get() + 1);
        let mut target = Target {
            groups: Vec::new(),
            reads: Vec::new(),
            stored: OnceCell::new(),
            id: LAST_ID.get(),
            work: RefCell::default(),
            joint_locks: RefCell::default(),
            renewals: OnceCell::new(),
        };
        target.add(group);
        target
    }

    pub fn add(&mut self, group: Group) {
        self.reads.extend(group.reads.iter().cloned());
        self.reads.sort_unstable();
        self.reads.dedup();
        self.groups.push(group);
    }

    /// Returns the parent, and whether the changes wait for the commit.
    pub fn place(&self) -> (Oid, bool) {
        (self.first().parent_oid, self.first().at_commit)
    }

    /// Checks whether the rows of a trigger can change a figure. Most edits of a child change no column that a rollup reads.
    pub fn is_affected(&self, changes: &Changes) -> bool {
        let (Some(rows), Some(_)) = (&changes.old, &changes.new) else {
            return changes.count() > 0;
        };
        let column = |name: &String| catalog::stored(&catalog::column(&rows.table, name));
        !changes.keeps(
            self.stored
                .get_or_init(|| self.reads.iter().map(column).collect()),
        )
    }

    /// Locks the parents of several children, all of one table, in one order.
    pub fn lock_together<'a>(
        client: &mut SpiClient,
        all: impl Iterator<Item = (&'a Target, &'a Changes)>,
    ) {
        let all = Vec::from_iter(all.filter(|(_, changes)| changes.count() > 0));
        let [(first, _), _, ..] = all[..] else {
            return;
        };
        let combination = all.iter().map(|(one, changes)| (one.id, one.sets(changes)));
        let new = || {
            let deltas = all.iter().flat_map(|(one, changes)| one.deltas(changes));
            Rc::new(statement(changes::lock(&Vec::from_iter(deltas))))
        };
        let mut locks = first.joint_locks.take();
        if locks.len() > MOST_JOINT_LOCKS {
            locks.clear();
        }
        let lock = Rc::clone(locks.entry(combination.collect()).or_insert_with(new));
        first.joint_locks.replace(locks);
        let rows = all.iter().map(|(_, changes)| changes.count()).sum();
        lock_all(client, &lock, rows, &first.first().parent);
    }

    /// Returns a group, for the names and the timing that all of them have.
    pub fn first(&self) -> &Group {
        &self.groups[0]
    }

    fn new_parents<'a>(&self, changes: &'a Changes) -> Option<&'a RowSet> {
        let mut others = changes.others.iter();
        others.find(|rows| rows.table.oid() == self.first().parent_oid)
    }

    fn sets(&self, changes: &Changes) -> Sets {
        Sets {
            has_old: changes.old.is_some(),
            has_new: changes.new.is_some(),
            has_new_parents: self.new_parents(changes).is_some(),
        }
    }

    fn deltas(&self, changes: &Changes) -> Vec<Delta<'_>> {
        let groups = self.groups.iter().filter(|_| changes.count() > 0);
        groups
            .map(|group| Delta(group, self.sets(changes)))
            .collect()
    }

    /// Checks whether applying the changes can compute a figure from the children that later changes add to.
    pub fn recounts(&self, changes: &Changes) -> bool {
        self.new_parents(changes).is_some() || self.counts_distinct()
    }

    pub fn counts_distinct(&self) -> bool {
        let is_distinct = |method: &Method| matches!(method, Method::Distinct(_));
        self.groups.iter().any(|group| group.has(is_distinct))
    }

    /// The changes are registered with `client`. Without `can_add`, the changed parents are recounted.
    pub fn apply(&self, client: &mut SpiClient, changes: &Changes, can_add: bool) {
        if let Some(rows) = changes.new.as_ref().or(changes.old.as_ref()) {
            let mut apply = || self.apply_children(client, changes, rows, can_add);
            match self.groups.iter().all(Group::only_adds) {
                true => apply(),
                false => with_settings(&Group::settings(&self.groups), apply),
            }
        }
        if let Some(parents) = self.new_parents(changes) {
            let renewals = self
                .renewals
                .get_or_init(|| self.groups.iter().map(Renewal::of).collect());
            for (renewal, group) in renewals.iter().zip(&self.groups) {
                renewal.run(client, group, parents.count());
            }
        }
    }

    fn apply_children(
        &self,
        client: &mut SpiClient,
        changes: &Changes,
        some: &RowSet,
        can_add: bool,
    ) {
        let (sets, rows) = (self.sets(changes), changes.count());
        let new = || Rc::new(Work::of(&self.deltas(changes), some));
        let work = Rc::clone(self.work.borrow_mut().entry(sets).or_insert_with(new));
        if let (true, 1, Some(single)) = (can_add, rows, &work.single)
            && some.with_first_row(&single.key, |key| {
                // A child with a NULL in its key has no parent.
                key.is_none_or(|key| single.add(client, self.first().parent_oid, &key))
            })
        {
            return;
        }
        let lock_one = work.lock_one.as_ref().filter(|_| rows == 1);
        let is_locked = lock_one.is_some_and(|(key, lock)| {
            some.with_first_row(key, |key| {
                key.is_some_and(|key| lock.execute(client, &key) > 0)
            })
        });
        if !is_locked && self.lock(client, &work, rows) == 0 {
            return;
        }
        for (update, group) in work.updates.iter().zip(&self.groups) {
            let delta = Delta(group, sets);
            if !can_add || group.reads_children() && !group.is_indexed {
                update.correct.execute_sized(client, rows);
                require_latest(client, group, || group.wrong(&delta.parents()));
                continue;
            }
            update.apply.execute_sized(client, rows);
            if group.reads_children() {
                // Another session may have written a child that left the parent as it was.
                require_latest(client, group, || delta.wrong());
            }
            let not_finite = update
                .any_not_finite
                .as_ref()
                .filter(|_| latest_snapshot::is_needed());
            if not_finite.is_some_and(|any| any.execute_sized(client, rows) > 0) {
                require_latest(client, group, || group.wrong(&delta.parents()));
            }
        }
    }

    /// Locks the changed parents, and returns their number. It waits for transactions that insert missing ones.
    fn lock(&self, client: &mut SpiClient, work: &Work, rows: i64) -> i64 {
        let lock =
            |client: &mut SpiClient| lock_all(client, &work.lock, rows, &self.first().parent);
        let locked = lock(client);
        let is_complete = locked == rows * self.groups.len() as i64;
        if is_complete || !self.groups.iter().any(|group| group.child_first) {
            return locked;
        }
        for (Update { orphans, .. }, group) in work.updates.iter().zip(&self.groups) {
            if !group.child_first {
                continue;
            }
            let missing = orphans::lock(client, group.parent_oid, orphans, rows);
            if missing > 0
                && latest_snapshot::is_needed()
                && latest_snapshot::execute(orphans.sql(), &[]) < missing
            {
                error::raise(errors::parent_is_newer(&group.parent));
            }
        }
        lock(client)
    }
}

impl Work {
    fn of(deltas: &[Delta], rows: &RowSet) -> Work {
        let update = |delta: &Delta| Update {
            apply: statement(delta.apply()),
            correct: statement(delta.0.correct(&delta.parents())),
            orphans: statement(delta.orphans()),
            any_not_finite: delta.any_not_finite().map(statement),
        };
        Work {
            single: match deltas {
                [delta] if delta.0.only_adds() && !delta.1.has_new_parents => {
                    Single::of(*delta, rows)
                }
                _ => None,
            },
            lock_one: match deltas {
                [delta] if !delta.1.has_new_parents => delta.lock_one().map(|sql| {
                    let (key, types) = child_key(delta.0, rows);
                    (key, Statement::new(sql, &types))
                }),
                _ => None,
            },
            lock: statement(changes::lock(deltas)),
            updates: deltas.iter().map(update).collect(),
        }
    }
}

impl Renewal {
    fn of(group: &Group) -> Renewal {
        let (all, new) = (
            group.all_parents(),
            new_parents_name(group.child_oid, group.parent_oid),
        );
        let is_it = each(&group.keys, " AND ", |_, key| {
            format!("p.{0} {1} n.{0}", key.parent, key.parents_equal)
        });
        let parents = format!("{all} WHERE EXISTS (SELECT FROM {new} AS n WHERE {is_it})");
        let hash = changes::hash(group, |i| format!("p.{}", group.keys[i].parent));
        let lacks_key = group.lacks_key();
        let without_key = format!(
            "{all} WHERE {lacks_key} AND EXISTS (SELECT FROM {new} AS p WHERE {lacks_key})"
        );
        let can_lack_key = group.keys.iter().any(|key| !key.parent_column.not_null);
        Renewal {
            hashes: statement(format!(
                "SELECT {hash} FROM {new} AS p WHERE NOT {lacks_key}"
            )),
            correct: statement(group.correct(&parents)),
            correct_without_key: can_lack_key.then(|| statement(group.correct(&without_key))),
            parents,
        }
    }

    /// The transaction has written the parents, so they are locked.
    fn run(&self, client: &mut SpiClient, group: &Group, rows: i64) {
        if group.child_first {
            orphans::lock(client, group.parent_oid, &self.hashes, rows);
        }
        for correct in [&self.correct].into_iter().chain(&self.correct_without_key) {
            correct.execute_sized(client, rows);
        }
        require_latest(client, group, || group.wrong(&self.parents));
    }
}

impl Single {
    fn of(delta: Delta, rows: &RowSet) -> Option<Single> {
        let (group, add) = (delta.0, delta.add_one()?);
        let (key, types) = child_key(group, rows);
        let (all, is_it) = (
            group.all_parents(),
            group.refers(|i, _| format!("${}", i + 1)),
        );
        let try_lock = format!("SELECT 1 {all} WHERE {is_it} FOR NO KEY UPDATE SKIP LOCKED");
        let counts_all = group
            .figures
            .iter()
            .any(|figure| figure.aggregate() == "count(*)");
        Some(Single {
            key,
            add: Statement::new(add, &types),
            try_lock: Statement::new(try_lock, &types),
            any_change: (!counts_all).then(|| statement(delta.any())),
        })
    }

    /// Adds to the parent, and returns whether the work is done.
    ///
    /// If another session waits for the same parent, this one queues on an advisory lock. Each commit then wakes one
    /// session instead of all. A session that has the parent locked already does not queue behind those that wait for it.
    fn add(&self, client: &mut SpiClient, parent: Oid, key: &[DatumWithOid]) -> bool {
        let changes_nothing = |client: &mut SpiClient| {
            let any_change = self.any_change.as_ref();
            any_change.is_some_and(|any| any.execute_sized(client, 1) == 0)
        };
        let hashes = key.iter().zip(&self.key);
        let hash = hashes.fold(0_u32, |hash, (value, column)| {
            hash.rotate_left(5) ^ operators::hash(value, column.collation)
        });
        let (queue, mode) = (Of::Row(parent, hash), pg_sys::ExclusiveLock);
        let mut is_first = advisory_lock::try_take(queue, mode);
        if !is_first && changes_nothing(client) {
            return true;
        }
        if !is_first && self.try_lock.execute(client, key) == 0 {
            advisory_lock::take(queue, mode);
            is_first = true;
        }
        let added = self.add.execute(client, key) > 0;
        if is_first {
            advisory_lock::release(queue, mode);
        }
        added || changes_nothing(client)
    }
}

//! Applies the written rows of one child to one table of parents. It locks the parents in order, and updates each group.

use super::orphans;
use super::single::SingleRowUpdate;
use crate::engines::rollup::queries::changes::{self, Delta, PresentSets, new_parents_name};
use crate::engines::rollup::queries::group::{ALL_DIGITS, Group, each};
use crate::engines::rollup::queries::rollup_sql::Method;
use crate::engines::rollup::repair::recount::require_latest_after_write;
use crate::error::{self, rollup as errors};
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::query::{Connection, Statement, snapshot};
use crate::pg::rows::row::StoredColumn;
use crate::pg::rows::row_set::{RowChanges, RowSet};
use pgrx::pg_sys::Oid;
use rustc_hash::FxHashMap;
use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

/// The groups of one child that have the same parent and timing.
pub struct ParentTarget {
    pub groups: Vec<Group>,
    /// The columns of the child that the groups read.
    pub reads: Vec<String>,
    /// The same columns in the table of the plan's trigger, which may be a partition.
    stored_reads: OnceCell<Vec<StoredColumn>>,
    /// No other target of this backend has this number.
    id: u64,
    /// For one deleted child, and for one inserted child.
    singles: [OnceCell<Option<SingleRowUpdate>>; 2],
    statements: RefCell<FxHashMap<PresentSets, Rc<SetStatements>>>,
    /// The statements that lock the parents of this target and of others.
    joint_locks: RefCell<FxHashMap<TargetSets, Rc<Statement>>>,
    new_parent_recounts: OnceCell<Vec<NewParentRecount>>,
}

/// The numbers of some targets, each with the sets that it has.
type TargetSets = Vec<(u64, PresentSets)>;

/// A statement about so many rows is planned for each run, so the planner can weigh a join against a look for each parent.
const MANY_PARENTS: i64 = 1000;
const MAX_JOINT_LOCKS: usize = 32;
/// Locking parents fails after other sessions have replaced one so many times in a row.
const MAX_LOCK_ATTEMPTS: usize = 100;

backend_state! {
    static LAST_ID: Cell<u64> = const { Cell::new(0) };
}

/// The statements for one combination of sets.
struct SetStatements {
    lock: Statement,
    /// One for each group.
    updates: Vec<GroupStatements>,
}

struct GroupStatements {
    apply: Statement,
    correct: Statement,
    orphans: Statement,
    any_not_finite: Option<Statement>,
}

/// The statements that recount one group for new parents.
struct NewParentRecount {
    parents: String,
    hashes: Statement,
    correct: Statement,
    /// Replaces `correct` from [`MANY_PARENTS`] on.
    correct_many: Statement,
    correct_without_key: Option<Statement>,
}

fn statement(sql: String) -> Statement {
    Statement::new(sql, &[]).unpinned()
}

/// Runs a statement of [`changes::lock`] until it has locked each parent that it found. Returns their number.
pub fn lock_all(connection: &Connection, lock: &Statement, rows: i64, parent: &str) -> i64 {
    for _ in 0..MAX_LOCK_ATTEMPTS {
        let mut locked = 0_i64;
        let mut found = 0_i64;
        connection.for_each(lock.sized(rows), &[], |row| {
            locked = row.value(1);
            found = row.value(2);
        });
        if locked >= found {
            return locked;
        }
    }
    error::raise(errors::parent_is_newer(parent))
}

impl ParentTarget {
    pub fn new(group: Group) -> ParentTarget {
        LAST_ID.set(LAST_ID.get() + 1);
        let mut target = ParentTarget {
            groups: Vec::new(),
            reads: Vec::new(),
            stored_reads: OnceCell::new(),
            id: LAST_ID.get(),
            singles: Default::default(),
            statements: RefCell::default(),
            joint_locks: RefCell::default(),
            new_parent_recounts: OnceCell::new(),
        };
        target.add(group);
        target
    }

    pub fn add(&mut self, group: Group) {
        self.reads.extend(group.reads.iter().cloned());
        self.reads.sort_by(Ord::cmp);
        self.reads.dedup();
        self.groups.push(group);
    }

    /// Returns the parent, and whether the changes wait for the commit.
    pub fn destination(&self) -> (Oid, bool) {
        (self.first().parent_oid, self.first().at_commit)
    }

    /// Checks whether the rows of a trigger can change a figure. Most edits of a child change no column that a rollup reads.
    pub fn is_affected(&self, changes: &RowChanges) -> bool {
        let (Some(rows), Some(_)) = (&changes.old, &changes.new) else {
            return changes.count() > 0;
        };
        let column = |name: &String| catalog::stored_column(&catalog::column(&rows.table, name));
        !changes.leaves_unchanged(
            self.stored_reads
                .get_or_init(|| self.reads.iter().map(column).collect()),
        )
    }

    /// Checks whether the rows of a trigger are one child without this parent, such as a vote on a post for the answers.
    pub fn is_bypassed(&self, changes: &RowChanges) -> bool {
        let rows = changes.new.as_ref().or(changes.old.as_ref());
        let single = self.singles[usize::from(changes.new.is_some())].get();
        matches!((single, rows), (Some(Some(single)), Some(rows)) if changes.count() == 1 && single.lacks_key(rows))
    }

    /// Locks the parents of several children, all of one table, in one order.
    pub fn lock_together<'a>(
        connection: &Connection,
        all: impl Iterator<Item = (&'a ParentTarget, &'a RowChanges)>,
    ) {
        let all: Vec<_> = all.filter(|(_, changes)| changes.count() > 0).collect();
        let [(first, _), _, ..] = all[..] else {
            return;
        };
        let combination = all.iter().map(|(one, changes)| (one.id, one.sets(changes)));
        let new = || {
            let deltas = all.iter().flat_map(|(one, changes)| one.deltas(changes));
            Rc::new(statement(changes::lock(&deltas.collect::<Vec<_>>())))
        };
        let mut locks = first.joint_locks.take();
        if locks.len() > MAX_JOINT_LOCKS {
            locks.clear();
        }
        let lock = Rc::clone(locks.entry(combination.collect()).or_insert_with(new));
        first.joint_locks.replace(locks);
        let rows = all.iter().map(|(_, changes)| changes.count()).sum();
        lock_all(connection, &lock, rows, &first.first().parent);
    }

    /// Returns a group, for the names and the timing that all of them have.
    pub fn first(&self) -> &Group {
        &self.groups[0]
    }

    fn new_parents<'a>(&self, changes: &'a RowChanges) -> Option<&'a RowSet> {
        let mut others = changes.others.iter();
        others.find(|rows| rows.table.oid() == self.first().parent_oid)
    }

    fn sets(&self, changes: &RowChanges) -> PresentSets {
        PresentSets {
            has_old: changes.old.is_some(),
            has_new: changes.new.is_some(),
            has_new_parents: self.new_parents(changes).is_some(),
        }
    }

    fn deltas(&self, changes: &RowChanges) -> Vec<Delta<'_>> {
        if changes.count() == 0 {
            return Vec::new();
        }
        self.groups
            .iter()
            .map(|group| Delta(group, self.sets(changes)))
            .collect()
    }

    /// Checks whether applying the changes can compute a figure from the children that later changes add to.
    pub fn recounts(&self, changes: &RowChanges) -> bool {
        self.new_parents(changes).is_some() || self.counts_distinct()
    }

    /// Checks whether a figure goes wrong if the deletion of a child is applied before its insertion.
    pub fn needs_order(&self) -> bool {
        self.counts_distinct() || self.groups.iter().any(|group| !group.extremes.is_empty())
    }

    fn counts_distinct(&self) -> bool {
        let is_distinct = |method: &Method| matches!(method, Method::Distinct(_));
        self.groups.iter().any(|group| group.has(is_distinct))
    }

    /// The changes are registered with `client`. Without `can_add`, the changed parents are recounted.
    pub fn apply(&self, connection: &Connection, changes: &RowChanges, can_add: bool) {
        if let Some(rows) = changes.new.as_ref().or(changes.old.as_ref()) {
            let apply = || self.apply_children(connection, changes, rows, can_add);
            if self.groups.iter().all(Group::only_adds) {
                apply()
            } else {
                with_settings(&[ALL_DIGITS], apply)
            }
        }
        if let Some(parents) = self.new_parents(changes) {
            let new_parent_recounts = self
                .new_parent_recounts
                .get_or_init(|| self.groups.iter().map(NewParentRecount::of).collect());
            for (recount, group) in new_parent_recounts.iter().zip(&self.groups) {
                recount.run(connection, group, parents.count());
            }
        }
    }

    fn apply_children(
        &self,
        connection: &Connection,
        changes: &RowChanges,
        some: &RowSet,
        can_add: bool,
    ) {
        let sets = self.sets(changes);
        let rows = changes.count();
        if can_add
            && rows == 1
            && !sets.has_new_parents
            && let [group] = &self.groups[..]
        {
            let delta = Delta(group, sets);
            let single = self.singles[usize::from(sets.has_new)]
                .get_or_init(|| SingleRowUpdate::of(delta, some));
            if single
                .as_ref()
                .is_some_and(|one| one.apply(connection, delta, some))
            {
                return;
            }
        }
        let new = || Rc::new(SetStatements::of(&self.deltas(changes)));
        let statements = Rc::clone(self.statements.borrow_mut().entry(sets).or_insert_with(new));
        if self.lock(connection, &statements, rows) == 0 {
            return;
        }
        for (update, group) in statements.updates.iter().zip(&self.groups) {
            let delta = Delta(group, sets);
            if !can_add || group.reads_children() && !group.is_indexed {
                group.update_parents(connection, update.correct.sized(rows), &[]);
                require_latest_after_write(connection, group, || {
                    group.wrong_each(&delta.parents())
                });
                continue;
            }
            group.update_parents(connection, update.apply.sized(rows), &[]);
            if group.reads_children() {
                // Another session may have written a child that left the parent as it was.
                require_latest_after_write(connection, group, || delta.wrong());
            }
            if let Some(any_not_finite) = &update.any_not_finite
                && snapshot::is_repeatable_read()
                && connection.execute(any_not_finite.sized(rows), &[]) > 0
            {
                require_latest_after_write(connection, group, || {
                    group.wrong_each(&delta.parents())
                });
            }
        }
    }

    /// Locks the changed parents, and returns their number. It waits for transactions that insert missing ones.
    fn lock(&self, connection: &Connection, statements: &SetStatements, rows: i64) -> i64 {
        let lock = |connection: &Connection| {
            lock_all(connection, &statements.lock, rows, &self.first().parent)
        };
        let locked = lock(connection);
        let is_complete = locked == rows * self.groups.len() as i64;
        if is_complete || !self.groups.iter().any(|group| group.allows_orphans) {
            return locked;
        }
        let all = statements.updates.iter().zip(&self.groups);
        let all: Vec<_> = all
            .filter_map(|(one, group)| group.allows_orphans.then_some(&one.orphans))
            .collect();
        let missing = orphans::lock(connection, self.first().parent_oid, &all, rows);
        for (orphans, missing) in all.iter().zip(missing) {
            if missing > 0
                && snapshot::is_repeatable_read()
                && connection.execute_unpinned_on_latest(orphans.sql(), &[]) < missing
            {
                error::raise(errors::parent_is_newer(&self.first().parent));
            }
        }
        lock(connection)
    }
}

impl SetStatements {
    fn of(deltas: &[Delta]) -> SetStatements {
        let update = |delta: &Delta| GroupStatements {
            apply: delta.0.statement(delta.apply(), &[]),
            correct: delta.0.statement(delta.0.correct(&delta.parents()), &[]),
            orphans: statement(delta.orphans()),
            any_not_finite: delta.any_not_finite().map(statement),
        };
        SetStatements {
            lock: statement(changes::lock(deltas)),
            updates: deltas.iter().map(update).collect(),
        }
    }
}

impl NewParentRecount {
    fn of(group: &Group) -> NewParentRecount {
        let all = group.all_parents();
        let new = new_parents_name(group.child_oid, group.parent_oid);
        let is_it = each(&group.keys, " AND ", |_, key| {
            format!("p.{0} {1} n.{0}", key.parent, key.parents_equal)
        });
        let parents = format!("{all} WHERE EXISTS (SELECT FROM {new} AS n WHERE {is_it})");
        let hash = changes::hash(group, |i| format!("p.{}", group.keys[i].parent));
        let lacks_key = group.lacks_key();
        let without_key = format!(
            "{all} WHERE {lacks_key} AND EXISTS (SELECT FROM {new} AS p WHERE {lacks_key})"
        );
        let can_lack_key = group.can_lack_key();
        NewParentRecount {
            hashes: statement(format!(
                "SELECT {hash} FROM {new} AS p WHERE NOT {lacks_key}"
            )),
            correct: group.statement(group.correct(&parents), &[]),
            // The planner would expect only 200 parents from EXISTS. A parent that comes twice does no harm.
            correct_many: statement(
                group.correct_many(&format!("{all}, {new} AS n WHERE {is_it}")),
            ),
            correct_without_key: can_lack_key
                .then(|| group.statement(group.correct(&without_key), &[])),
            parents,
        }
    }

    /// The transaction has written the parents, so they are locked.
    fn run(&self, connection: &Connection, group: &Group, rows: i64) {
        if group.allows_orphans {
            orphans::lock(connection, group.parent_oid, &[&self.hashes], rows);
        }
        let with_key = if rows < MANY_PARENTS {
            &self.correct
        } else {
            &self.correct_many
        };
        for correct in [with_key].into_iter().chain(&self.correct_without_key) {
            group.update_parents(connection, correct.sized(rows), &[]);
        }
        require_latest_after_write(connection, group, || group.wrong_each(&self.parents));
    }
}

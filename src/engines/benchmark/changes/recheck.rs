//! Reads a benchmark's view for the people whom a transaction has changed. A person who still
//! consents, has a value and belongs to their block's group is queued for the next refresh. Anybody
//! else gets a row in `<name>_withdrawn`, which hides their block. A benchmark without a view needs
//! only [`Checker::retract_withdrawals`].

use super::{hidden, queue};
use crate::engines::benchmark::objects::name::{
    BenchmarkName, SOURCE, fill_placeholder, with_settings,
};
use crate::engines::benchmark::objects::person_id::{IdColumn, IdType, PersonId};
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::limited::in_scratch_memory;
use crate::pg::query::{self, Record, Snapshot, Statement, Uncached, snapshot};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{self, rewrite, table_lock};
use pgrx::pg_sys::{self, Oid};
use rustc_hash::FxBuildHasher;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;
use std::rc::Rc;

/// Up to this many people are read one by one. PostgreSQL passes `subject = $1` into a joined
/// subquery with GROUP BY, but computes it for everybody under `subject = ANY ($1)`. More people
/// share one query, because some views are computed whole under either condition.
const MOST_SINGLE_READS: usize = 16;
/// A commit locks up to this many people individually. For more people it acquires one exclusive
/// lock on all people of the benchmark, so that a bulk write cannot fill PostgreSQL's shared lock
/// table.
const MOST_LOCKED_PEOPLE: usize = 50;
/// Limits the size of an array of ids.
const IDS_PER_STATEMENT: usize = 250_000;

/// Returns the current dimensions and the published label of the wanted people who have both. A
/// person without a block is treated as withdrawn, because a running refresh may be forming one.
const CURRENT: &str = "
SELECT source.subject::<id>, source.dimensions, block.label FROM <consenting> AS source CROSS JOIN LATERAL (
    SELECT label FROM <people> AS person JOIN <blocks> USING (block) WHERE person.subject = source.subject<collation> OFFSET 0) AS block
WHERE source.subject = <wanted>";

const HIDE: &str = "INSERT INTO <withdrawn> SELECT unnest($1), '{}'<seen>";

const WRITERS: &str = "SELECT DISTINCT xmin::text::bigint FROM <withdrawn>";
const RETRACT: &str = "
WITH retracted AS (DELETE FROM <withdrawn> WHERE subject = ANY ($1) AND xmin::text::bigint = ANY ($2) RETURNING subject)
SELECT DISTINCT subject FROM retracted";

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Deleted {
    /// A consent, a group, or a person's only row. Inserting it again is like an update.
    Row,
    /// One of possibly several values of a person. A block may publish that value only if the
    /// source has it again.
    Value,
}

#[derive(Clone, Copy, PartialEq)]
pub enum CheckTime {
    BeforeReading,
    AtCommit,
}

/// The value of a *tied* column in a changed row. Such a column identifies the only person whom the
/// row can affect, either directly (`orders.user_id`) or through a *link* table (`items.order_id`,
/// through `orders`).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChangedId {
    /// With a link, `id` is a key of that table, such as an order's id. Otherwise it is a person's.
    pub link: Option<LinkColumns>,
    pub id: PersonId,
}

/// The table that maps a key to a person, as `orders` maps `id` to `user_id`. It is stored as an
/// OID and column numbers, because the transaction may rename the table or its columns before it
/// commits.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkColumns {
    pub table: u32,
    pub key: i16,
    pub person: i16,
}

/// What a session caches for one benchmark.
struct Checker {
    name: BenchmarkName,
    owner: Oid,
    id_type: IdType,
    source_id: IdColumn,
    queue: Oid,
    withdrawn: Oid,
    relations: Vec<Oid>,
    read_one: Statement,
    read_many: String,
    hide: Statement,
    lookups: RefCell<BTreeMap<(LinkColumns, u32), Rc<Statement>>>,
}

impl Cacheable for Option<Checker> {
    fn depends_on(&self, table: Oid) -> bool {
        self.as_ref()
            .is_none_or(|one| one.relations.contains(&table))
    }
}

backend_state! {
    static CHECKERS: &'static TriggerCache<Option<Checker>> = TriggerCache::leak();
}

/// Checks the `changed` ids for the benchmark with the table `withdrawn`, unless the transaction has
/// dropped it. An error in the view hides the whole benchmark. Its message could quote another
/// person's value, so the writer gets no warning.
pub fn run(withdrawn: Oid, mut changed: Vec<ChangedId>, time: CheckTime, deleted: Option<Deleted>) {
    let cached = CHECKERS.with(|known| known.get(withdrawn, || Checker::new(withdrawn)));
    let Some(checker) = &**cached else {
        return;
    };
    changed.sort_unstable();
    changed.dedup();

    if let Some(deleted) = deleted
        && PersonView::of(&checker.name).is_none()
    {
        // After an error in the source, the withdrawals remain.
        let retract = || checker.retract_withdrawals(&checker.people(changed), deleted);
        let attempt = || drop(attempt_unless_locked(|| Snapshot::PerQuery.run(retract)));
        return RoleSwitch::restricted(checker.owner).run(|| with_settings(attempt));
    }

    let read = || {
        let people = on_latest_rows(|| checker.people(changed));
        if time == CheckTime::AtCommit {
            checker.wait_for_other_commits(&people);
        }
        on_latest_rows(|| checker.partition(&people))
    };
    let check = || match attempt_unless_locked(read) {
        Ok((published, others)) => {
            queue::insert(checker.queue, checker.id_type, &published);
            checker.hide(&others);
        }
        Err(_) => failure::hide_benchmark(&checker.name),
    };
    RoleSwitch::restricted(checker.owner).run(|| with_settings(check));
}

/// Two transactions may each delete one of a person's two consents. The second to commit must see
/// the first one's deletion, even under REPEATABLE READ.
fn on_latest_rows<T>(read: impl FnOnce() -> T) -> T {
    if snapshot::is_repeatable_read() {
        // `New` makes the transaction's last write visible.
        Snapshot::New.run(|| Snapshot::Latest.run(read))
    } else {
        Snapshot::PerQuery.run(read)
    }
}

impl Checker {
    fn new(withdrawn: Oid) -> Option<Checker> {
        let name = BenchmarkName::of_table(withdrawn, "withdrawn")?;
        let queue = name.oid("queue")?;
        let id_type = name.id_type();
        // Without its source, a benchmark publishes nothing until a create call reads everybody.
        let source_id = name.source_id()?;
        let mut relations = rewrite::relations_of_view(name.oid(SOURCE)?);
        relations.extend([withdrawn, queue]);

        // Under another collation, as of a `text COLLATE "C"` id, the primary key of
        // `<name>_people` could not serve the lookup.
        let collation = match id_type {
            IdType::Text => " COLLATE \"default\"",
            IdType::Uuid | IdType::Integer => "",
        };
        let current = fill_placeholder(CURRENT, "id", &id_type.name());
        let current = fill_placeholder(&current, "collation", collation);
        let read = |wanted: &str| name.sql(&fill_placeholder(&current, "wanted", wanted));
        let hide = name.sql(&hidden::fill_seen(&name, HIDE));
        Some(Checker {
            owner: lookup::owner(withdrawn)?,
            id_type,
            source_id,
            queue,
            withdrawn,
            relations,
            read_one: Statement::new(read("$1"), &[id_type.oid()]).unpinned(),
            read_many: read(&format!("ANY ($1::{})", source_id.list_type())),
            hide: Statement::like(&hide, &[id_type.array(Some([]))]).unpinned(),
            lookups: RefCell::default(),
            name,
        })
    }

    /// Resolves the sorted `changed` ids to sorted, distinct people.
    ///
    /// A link is read only now. If its row has changed since the write, the trigger of the link's
    /// own table has recorded the former person.
    fn people(&self, changed: Vec<ChangedId>) -> Vec<PersonId> {
        let mut people = Vec::new();
        let is_alike =
            |a: &ChangedId, b: &ChangedId| (a.link, a.id.id_type()) == (b.link, b.id.id_type());
        for alike in changed.chunk_by(is_alike) {
            let ids = alike.iter().map(|one| &one.id);
            let Some(link) = alike[0].link else {
                people.extend(ids.cloned());
                continue;
            };
            let key_type = alike[0].id.id_type();
            // If this transaction has dropped the link since, it has also replaced the view, and the
            // create call that followed has read everybody.
            let Some(lookup) = self.lookup(link, key_type) else {
                continue;
            };
            for part in alike.chunks(IDS_PER_STATEMENT) {
                in_scratch_memory(|| {
                    let keys = key_type.array(Some(part.iter().map(|one| &one.id)));
                    query::for_each(&*lookup, &[keys], |row| {
                        people.extend(self.id_type.read(row))
                    });
                });
            }
        }

        // Skip the ids that the source's column cannot contain, such as integers that were
        // collected before this transaction migrated the ids to `uuid`. No change is missed,
        // because the create call that follows such a migration has read everybody.
        people.retain(|person| self.source_id.fits(person));
        people.sort_unstable();
        people.dedup();
        people
    }

    /// Makes the transactions that commit changes of the same person take turns. If each deleted one
    /// of two consents at the same moment, each check would still see the other consent.
    fn wait_for_other_commits(&self, people: &[PersonId]) {
        // Lock the tables first. A migration that holds one of them may need the same person.
        for relation in &self.relations {
            table_lock::lock_for_reading(*relation);
        }

        let everybody = LockTarget::AllPeople(self.withdrawn);
        if people.len() > MOST_LOCKED_PEOPLE {
            return advisory_lock::acquire(everybody, pg_sys::ExclusiveLock);
        }
        advisory_lock::acquire(everybody, pg_sys::ShareLock);

        let hash = |person| FxBuildHasher.hash_one(person) as u32;
        let in_lock_order: BTreeSet<u32> = people.iter().map(hash).collect();
        for person in in_lock_order {
            let turn = LockTarget::Row(self.withdrawn, person);
            advisory_lock::acquire(turn, pg_sys::ExclusiveLock);
        }
    }

    /// Returns the query for the people of the keys $1, or `None` if the link no longer exists.
    fn lookup(&self, link: LinkColumns, key_type: IdType) -> Option<Rc<Statement>> {
        let cache_key = (link, key_type.oid().to_u32());
        if let Some(known) = self.lookups.borrow().get(&cache_key) {
            return Some(Rc::clone(known));
        }

        let oid = link.table.into();
        let names = lookup::column_names(oid, &[link.key, link.person]);
        let (Some(table), [key, person]) = (RelationName::of(oid), &names[..]) else {
            return None;
        };
        let sql = format!(
            "SELECT link.id::{} FROM unnest($1) AS changed (key) CROSS JOIN LATERAL (
                 SELECT t.{} FROM {table} AS t WHERE t.{} = changed.key OFFSET 0) AS link (id)",
            self.id_type.name(),
            quote_ident(person),
            quote_ident(key)
        );
        let statement = Rc::new(Statement::like(&sql, &[key_type.array(Some([]))]).unpinned());
        (self.lookups.borrow_mut()).insert(cache_key, Rc::clone(&statement));
        Some(statement)
    }

    /// Splits the sorted `people` into those whom their block still describes, and the others.
    fn partition(&self, people: &[PersonId]) -> (Vec<PersonId>, Vec<PersonId>) {
        let mut is_described = vec![false; people.len()];
        let mut compare = |row: &Record| {
            let [current, label] = [2, 3].map(|column| row.value::<Vec<Option<String>>>(column));
            let mut pairs = label.iter().zip(&current);
            if pairs.all(|(wanted, found)| wanted.is_none() || wanted == found)
                && let Some(person) = self.id_type.read(row)
                && let Ok(index) = people.binary_search(&person)
            {
                is_described[index] = true;
            }
        };

        if people.len() <= MOST_SINGLE_READS {
            for person in people {
                query::for_each(
                    &self.read_one,
                    &[self.id_type.one(Some(person))],
                    &mut compare,
                );
            }
        } else {
            for part in people.chunks(IDS_PER_STATEMENT) {
                in_scratch_memory(|| {
                    let wanted = self.id_type.array(Some(part));
                    query::for_each(Uncached(&self.read_many), &[wanted], &mut compare);
                });
            }
        }

        let mut is_described = is_described.into_iter();
        (people.iter().cloned()).partition(|_| is_described.next() == Some(true))
    }

    /// Deletes the withdrawals that this transaction has stored for the `people`, whose rows it has
    /// inserted again, and decides anew whether to hide their blocks. No other session has seen
    /// these withdrawals, so a block that returns reveals nothing.
    fn retract_withdrawals(&self, people: &[PersonId], deleted: Deleted) {
        let mut writers = self.name.rows(WRITERS, &[], |row| row.value::<i64>(1));
        writers.retain(|writer| transaction::is_own((*writer as u32).into()));
        let hide_if_outdated = hidden::hide_if_outdated(&self.name, self.id_type);

        for part in people.chunks(IDS_PER_STATEMENT) {
            let arguments = [self.id_type.array(Some(part)), writers.clone().into()];
            let retracted = self
                .name
                .rows(RETRACT, &arguments, |row| self.id_type.read(row));
            let retracted: Vec<_> = retracted.into_iter().flatten().collect();
            for person in &retracted {
                let is_deletion = deleted == Deleted::Value;
                let arguments = [self.id_type.one(Some(person)), is_deletion.into()];
                query::execute(&hide_if_outdated, &arguments);
            }
            queue::insert(self.queue, self.id_type, &retracted);
        }
    }

    fn hide(&self, people: &[PersonId]) {
        for part in people.chunks(IDS_PER_STATEMENT) {
            in_scratch_memory(|| {
                query::execute(&self.hide, &[self.id_type.array(Some(part))]);
            });
        }
    }
}

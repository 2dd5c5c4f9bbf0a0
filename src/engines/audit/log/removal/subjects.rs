//! Selects what an erasure removes from an audit log, and finds the affected seals without locking
//! them.
//!
//! A subject is the owner of logged values: a person (a uuid or `actor:7`) or a row of an audited
//! table (`record:12`). A seal is an entry's hash record in `<log>_seal`. Its column `personal`
//! lists the entry's subjects, and [`OwnerSearch`] finds them there.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::owner_indexes::OwnerSearch;
use crate::engines::audit::log::personal::{self, Secret};
use crate::engines::audit::log::sealing::unsealed::BATCH_SIZE;
use crate::pg::limited::{MemoryGrowth, in_scratch_memory};
use crate::pg::query::{self, Query, Record, Snapshot};
use pgrx::datum::DatumWithOid;
use std::collections::{BTreeMap, BTreeSet};

/// Flushes the pending list of the GIN index on the table of seals $1.
const FLUSH_PENDING_LIST: &str = "
SELECT gin_clean_pending_list(i.indexrelid)
FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am m ON m.oid = x.relam
WHERE i.indrelid = $1 AND i.indisvalid AND m.amname = 'gin' AND i.indexprs IS NOT NULL";

/// Each GIN lookup reads the index's whole pending list. For more subjects than this, it is cheaper
/// to flush the list first.
const FEW_PROBES: usize = 50;

pub enum ErasureSubjects<'a> {
    /// Erases one subject from all entries of the log.
    Everywhere(&'a str),
    /// Erases each audited row only from the entries whose ids are listed for it. The subject alone
    /// is ambiguous: `record:12` can be a row of `orders` or of `users`.
    Chosen {
        /// Each list is sorted. A `BTreeSet` would take 280 bytes for a row with one entry.
        records: BTreeMap<String, Vec<String>>,
        /// `None` if entries that are newer than the transaction's snapshot do not matter.
        table: Option<TableEntries>,
    },
}

/// SQL that finds the entries about the table whose rows are erased.
pub struct TableEntries {
    /// A condition on the log entry `l`.
    pub is_own: String,
    /// A query for the entries of the rows with the keys $1. It returns each entry's id and key.
    pub by_keys: String,
}

/// A seal that lists a subject. The field order matters: erasures lock seals in this sort order, as
/// pruning does, to avoid deadlocks.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct FoundSeal {
    pub chain: String,
    pub sequence: i64,
    pub entry: String,
    pub subject: String,
}

impl ErasureSubjects<'_> {
    /// `entries` has subjects with ids of their entries. A subject may be listed several times.
    pub fn chosen(
        entries: impl IntoIterator<Item = (String, impl IntoIterator<Item = String>)>,
        table: Option<TableEntries>,
    ) -> ErasureSubjects<'static> {
        let mut records = BTreeMap::<_, Vec<_>>::new();
        for (subject, ids) in entries {
            let known = records
                .entry(subject)
                .or_insert_with(|| Vec::with_capacity(1));
            known.extend(ids);
        }
        for ids in records.values_mut() {
            ids.sort_unstable();
            ids.dedup();
            ids.shrink_to_fit();
        }
        ErasureSubjects::Chosen { records, table }
    }

    /// Returns the sorted ids of the chosen entries.
    pub fn chosen_entries(&self) -> Vec<&str> {
        let ErasureSubjects::Chosen { records, .. } = self else {
            return Vec::new();
        };
        let mut ids: Vec<_> = records.values().flatten().map(String::as_str).collect();
        ids.sort_unstable();
        ids.dedup();
        ids
    }

    pub fn names(&self) -> Vec<&str> {
        match self {
            ErasureSubjects::Everywhere(subject) => vec![subject],
            ErasureSubjects::Chosen { records, .. } => records.keys().map(String::as_str).collect(),
        }
    }

    pub fn includes(&self, subject: &str, entry: &str) -> bool {
        match self {
            ErasureSubjects::Everywhere(own) => *own == subject,
            ErasureSubjects::Chosen { records, .. } => {
                let ids = records.get(subject).map_or(&[][..], Vec::as_slice);
                ids.binary_search_by_key(&entry, String::as_str).is_ok()
            }
        }
    }

    /// Returns the first subject to erase that owns values of the entry. An UPDATE of a primary key
    /// can match two, the old and the new key, but erasing either removes the same values.
    pub fn of_entry(&self, entry: &str, secrets: &[Secret]) -> Option<String> {
        let mut owners = secrets.iter().filter_map(|secret| secret.person.as_ref());
        owners.find(|owner| self.includes(owner, entry)).cloned()
    }

    /// Returns the seals that list one of the subjects. This can include entries about another
    /// table's row with the same key, so filter them with [`Self::includes`] before erasing.
    pub fn seals(&self, log: &Log) -> BTreeSet<FoundSeal> {
        // Both queries have a separate plan for each order of magnitude. A plan for one subject in
        // a nearly empty log may read a whole index, and would do so again for each of many.
        let search = OwnerSearch::of(log);
        let mut found = FoundSeals::default();
        if let ErasureSubjects::Chosen { records, .. } = self
            && let Some(statement) = &search.of_entries
        {
            let mut pairs = Vec::new();
            for (subject, ids) in records {
                pairs.extend(ids.iter().map(|id| (subject.as_str(), id.as_str())));
            }
            for batch in pairs.chunks(BATCH_SIZE) {
                let (subjects, entries) = batch.iter().copied().unzip();
                let statement = statement.sized(batch.len() as i64);
                found.add(statement, [subjects, entries]);
            }
            return found.seals;
        }

        let names = self.names();
        if names.len() > FEW_PROBES {
            let [seals, _] = log.side_tables();
            query::values::<i64>(FLUSH_PENDING_LIST, &[seals.into()]);
        }
        found.add(search.of_owners.sized(names.len() as i64), [names]);
        found.seals
    }

    /// Checks whether an entry about a subject was committed after the transaction's snapshot, so
    /// that the erasure would miss it. `visible` has the seals that were found under that snapshot.
    pub fn has_newer_entry(&self, log: &Log, visible: &BTreeSet<FoundSeal>) -> bool {
        let latest = || Snapshot::Latest.run(|| self.seals(log));
        let table = match self {
            ErasureSubjects::Everywhere(_) => return !latest().is_subset(visible),
            ErasureSubjects::Chosen { table: None, .. } => return false,
            ErasureSubjects::Chosen {
                table: Some(table), ..
            } => table,
        };

        // This log finds seals only by their entries, so first look for all entries of the rows.
        if OwnerSearch::of(log).of_entries.is_some() {
            let all = Snapshot::Latest.run(|| self.with_all_entries(table));
            return !Snapshot::Latest
                .run(|| all.seals(log))
                .is_subset(&all.seals(log));
        }

        let latest = latest();
        let newer: Vec<_> = latest
            .difference(visible)
            .map(|seal| seal.entry.as_str())
            .collect();
        let entries = log.sql("SELECT true FROM ONLY <log> l WHERE <key> = ANY ($1::<key_type>[])");
        let sql = format!("{entries} AND {} LIMIT 1", table.is_own);
        Snapshot::Latest.run(|| query::is_true(&sql, &[newer.into()]))
    }

    /// Returns the same audited rows, each with all of its entries instead of the chosen ones.
    fn with_all_entries(&self, table: &TableEntries) -> ErasureSubjects<'static> {
        let prefix = personal::record("");
        let names = self.names().into_iter();
        let keys: Vec<_> = names
            .filter_map(|name| name.strip_prefix(&prefix))
            .collect();

        let mut records = BTreeMap::<_, BTreeSet<_>>::new();
        query::for_each(&table.by_keys, &[keys.into()], |row| {
            let subject = personal::record(&row.required::<String>(2));
            records.entry(subject).or_default().insert(row.required(1));
        });
        ErasureSubjects::chosen(records, None)
    }
}

#[derive(Default)]
struct FoundSeals {
    seals: BTreeSet<FoundSeal>,
    growth: MemoryGrowth,
}

impl FoundSeals {
    fn add<const N: usize>(&mut self, statement: impl Query, arrays: [Vec<&str>; N]) {
        let add = |row: &Record| {
            self.growth.add(256);
            self.seals.insert(FoundSeal {
                chain: row.required(1),
                sequence: row.required(2),
                entry: row.value(3),
                subject: row.required(4),
            });
        };
        in_scratch_memory(|| query::for_each(statement, &arrays.map(DatumWithOid::from), add));
    }
}

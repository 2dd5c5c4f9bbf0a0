//! Selects what an erasure removes from an audit log, and finds the affected seals without locking
//! them.
//!
//! A subject is the owner of logged values: a person (a uuid or `actor:7`) or a row of an audited
//! table (`record:12`). A seal is an entry's hash record in `<log>_seal`. Its column `personal`
//! lists the entry's subjects, and [`OwnerSearch`] finds them there.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::owner_indexes::OwnerSearch;
use crate::engines::audit::log::personal::{self, Secret};
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Query, Snapshot};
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
        records: BTreeMap<String, BTreeSet<String>>,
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
                records.get(subject).is_some_and(|ids| ids.contains(entry))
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
        if let ErasureSubjects::Chosen { records, .. } = self
            && let Some(statement) = &search.of_entries
        {
            let mut subjects = Vec::new();
            let mut entries = Vec::new();
            for (subject, ids) in records {
                subjects.extend(ids.iter().map(|_| subject.as_str()));
                entries.extend(ids.iter().map(String::as_str));
            }
            let statement = statement.sized(entries.len() as i64);
            return find(statement, &[subjects.into(), entries.into()]);
        }

        let names = self.names();
        if names.len() > FEW_PROBES {
            let [seals, _] = log.side_tables();
            query::values::<i64>(FLUSH_PENDING_LIST, &[seals.into()]);
        }
        find(search.of_owners.sized(names.len() as i64), &[names.into()])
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
        ErasureSubjects::Chosen {
            records,
            table: None,
        }
    }
}

fn find(statement: impl Query, arguments: &[DatumWithOid]) -> BTreeSet<FoundSeal> {
    let mut found = BTreeSet::new();
    let mut growth = MemoryGrowth::default();
    query::for_each(statement, arguments, |row| {
        growth.add(256);
        found.insert(FoundSeal {
            chain: row.required(1),
            sequence: row.required(2),
            entry: row.value(3),
            subject: row.required(4),
        });
    });
    found
}

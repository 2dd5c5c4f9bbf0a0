//! Selects what an erasure removes from an audit log, and finds the affected seals without locking
//! them.
//!
//! A subject is the owner of logged values: a person (a uuid or `actor:7`) or a row of an audited
//! table (`record:12`). A seal is an entry's hash record in `<log>_seal`. Its column `personal`
//! lists the entry's subjects, and [`OwnerSearch`] finds them there.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::owner_indexes::OwnerSearch;
use crate::engines::audit::log::personal::Secret;
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Snapshot};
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
        /// An SQL condition that is true if log entry `l` is about the table whose rows are erased.
        is_of_table: &'a str,
    },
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

    /// Returns all seals that list one of the subjects. This can include entries about another
    /// table's row with the same key, so filter them with [`Self::includes`] before erasing.
    pub fn seals(&self, log: &Log) -> BTreeSet<FoundSeal> {
        let names = self.names();
        if names.len() > FEW_PROBES {
            let [seals, _] = log.side_tables();
            query::values::<i64>(FLUSH_PENDING_LIST, &[seals.into()]);
        }

        let search = OwnerSearch::of(log);
        // Use a separate plan for each order of magnitude. A plan for one subject in a nearly empty
        // log may read a whole index, and would do so again for each of many subjects.
        let statement = search.statement.sized(names.len() as i64);
        let mut found = BTreeSet::new();
        let mut growth = MemoryGrowth::default();
        query::for_each(statement, &[names.into()], |row| {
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

    /// Checks whether an entry about a subject was committed after the transaction's snapshot, so
    /// that the erasure would miss it. `visible` has the seals that were found under that snapshot.
    pub fn has_newer_entry(&self, log: &Log, visible: &BTreeSet<FoundSeal>) -> bool {
        Snapshot::Latest.run(|| {
            let latest = self.seals(log);
            let newer: Vec<_> = latest
                .difference(visible)
                .map(|seal| seal.entry.as_str())
                .collect();
            let ErasureSubjects::Chosen { is_of_table, .. } = self else {
                return !newer.is_empty();
            };
            let entries =
                log.sql("SELECT true FROM ONLY <log> l WHERE <key> = ANY ($1::<key_type>[])");
            let sql = format!("{entries} AND {is_of_table} LIMIT 1");
            !query::values::<bool>(&sql, &[newer.into()]).is_empty()
        })
    }
}

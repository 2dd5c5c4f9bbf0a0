//! Selects what an erasure removes from an audit log, and finds the affected seals without locking
//! them.
//!
//! A subject is the owner of logged values: a person (a uuid or `actor:7`) or a row of an audited
//! table (`record:12`). A seal is an entry's hash record in `<log>_seal`. Its column `personal`
//! lists the entry's subjects, and [`OwnerSearch`] finds them there.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::owner_indexes::OwnerSearch;
use crate::engines::audit::log::personal::Secret;
use crate::engines::audit::log::proof::scope::{self, ProofScope, Range};
use crate::pg::limited::MemoryGrowth;
use crate::pg::query::{self, Query, Snapshot};
use pgrx::datum::DatumWithOid;
use std::collections::{BTreeMap, BTreeSet};

/// Flushes the pending list of the GIN index on the table of seals $1.
const FLUSH_PENDING_LIST: &str = "
SELECT gin_clean_pending_list(i.indexrelid)
FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am m ON m.oid = x.relam
WHERE i.indrelid = $1 AND i.indisvalid AND m.amname = 'gin' AND i.indexprs IS NOT NULL";

/// Finds the seals that list one of the subjects $4 in the chains $1, after the sequence numbers $2
/// and up to $3.
const OF_RANGES: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject
FROM unnest($1, $2, $3) AS r (chain, after, until),
     LATERAL (SELECT * FROM <seal> WHERE chain = r.chain AND sequence > r.after AND sequence <= r.until OFFSET 0) s,
     jsonb_array_elements_text(jsonb_path_query_array(s.personal, '$[*].person')) k (subject)
WHERE k.subject = ANY ($4)";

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
        let ErasureSubjects::Chosen { is_of_table, .. } = self else {
            return !Snapshot::Latest.run(|| self.seals(log)).is_subset(visible);
        };

        let latest = if OwnerSearch::of(log).of_entries.is_some() {
            self.seals_after_snapshot(log)
        } else {
            Snapshot::Latest.run(|| self.seals(log))
        };
        let newer: Vec<_> = latest
            .difference(visible)
            .map(|seal| seal.entry.as_str())
            .collect();
        let entries = log.sql("SELECT true FROM ONLY <log> l WHERE <key> = ANY ($1::<key_type>[])");
        let sql = format!("{entries} AND {is_of_table} LIMIT 1");
        Snapshot::Latest.run(|| query::is_true(&sql, &[newer.into()]))
    }

    /// Returns the subjects' seals that the transaction's snapshot lacks. The ids of their entries
    /// are unknown, so this reads the new end of each hash chain.
    fn seals_after_snapshot(&self, log: &Log) -> BTreeSet<FoundSeal> {
        let read_sizes = || ProofScope::Whole.ends(log);
        let before = read_sizes();

        let mut ranges = Vec::new();
        for (chain, (until, _)) in Snapshot::Latest.run(read_sizes) {
            let after = before.get(&chain).map_or(0, |(size, _)| *size);
            if until > after {
                ranges.push(Range {
                    chain,
                    after,
                    until,
                });
            }
        }

        let mut arguments = Vec::from(scope::arguments(&ranges));
        arguments.push(self.names().into());
        Snapshot::Latest.run(|| find(&log.sql(OF_RANGES), &arguments))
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

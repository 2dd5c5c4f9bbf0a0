//! Says which values an erasure takes, and finds their seals without locking any.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::personal::Secret;
use crate::pg::query::{self, Snapshot};
use std::collections::{BTreeMap, BTreeSet};

/// Finds the seals with values of the subjects $1, by one probe of the index for each. The operator `?|` would compare each
/// seal with all subjects.
const PROBE: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject FROM unnest($1) k (subject), LATERAL (
    SELECT chain, sequence, entry FROM <seal>
    WHERE personal IS NOT NULL AND jsonb_path_query_array(personal, '$[*].person') ? k.subject OFFSET 0) s";

/// As [`PROBE`], for seals without that index.
const SCAN: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject
FROM <seal> s, jsonb_array_elements_text(jsonb_path_query_array(s.personal, '$[*].person')) k (subject)
WHERE k.subject = ANY ($1)";

/// Returns a row if the seals $1 have the index, and empties its pending list if $2 is true.
const PREPARE_INDEX: &str = "
SELECT CASE WHEN $2 THEN gin_clean_pending_list(i.indexrelid) ELSE 0 END
FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am m ON m.oid = x.relam
WHERE i.indrelid = $1 AND i.indisvalid AND m.amname = 'gin' AND i.indexprs IS NOT NULL";

/// Each probe reads the whole pending list of the index. For more probes than these, it is cheaper to empty the list first.
const FEW_PROBES: usize = 50;

/// A subject is a person or a record, under the name that its secrets have.
pub enum ErasureSubjects<'a> {
    /// One subject, in all entries.
    Everywhere(&'a str),
    /// Each record with the ids of its entries. Rows of other tables can have the same key.
    Chosen {
        records: BTreeMap<String, BTreeSet<String>>,
        /// SQL that is true if entry `l` belongs to the table of the records.
        is_of_table: &'a str,
    },
}

/// A seal with a value of a subject. Erasures and cuts lock seals in the order of these fields.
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

    /// Returns the subject to erase from an entry. One is enough, because an old and a new key own the same values.
    pub fn of_entry(&self, entry: &str, secrets: &[Secret]) -> Option<String> {
        let mut owners = secrets.iter().filter_map(|secret| secret.person.as_ref());
        owners.find(|owner| self.includes(owner, entry)).cloned()
    }

    /// Returns the seals that name a subject, also those of entries that are not chosen.
    pub fn seals(&self, log: &Log) -> BTreeSet<FoundSeal> {
        let names = self.names();
        let [seals, _] = log.side_tables();
        let arguments = [seals.into(), (names.len() > FEW_PROBES).into()];
        let probes =
            names.len() == 1 || !query::values::<i64>(PREPARE_INDEX, &arguments).is_empty();
        let sql = log.sql(if probes { PROBE } else { SCAN });
        let mut found = BTreeSet::new();
        query::for_each(&sql, &[names.into()], |row| {
            found.insert(FoundSeal {
                chain: row.required(1),
                sequence: row.required(2),
                entry: row.value(3),
                subject: row.required(4),
            });
        });
        found
    }

    /// Checks whether a subject has an entry that the transaction's snapshot hides. That snapshot shows the seals `visible`.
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

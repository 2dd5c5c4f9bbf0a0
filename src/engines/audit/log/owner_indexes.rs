//! Creates and searches the indexes with which an erasure finds the seals of one owner. An owner
//! is a person or an audited row, and `<log>_seal.personal` lists those of an entry:
//!
//! `[{"person": "actor:7"}, {"person": "record:12"}, …]`
//!
//! A compact seal has one object for each owner, usually one or two, and a B-tree on each position
//! finds them. A seal in the long form has one for each erasable value. Lists of three or more are
//! in a GIN index instead, which writes more WAL for each key. A log from before release 0.11.0 has
//! one GIN index on all lists. The installer's comparison ignores these indexes, so that the log of
//! a module keeps the form that it has.

use super::Log;
use super::access;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::query::{self, Snapshot, Statement};
use pgrx::pg_sys::{Oid, TEXTARRAYOID};
use std::rc::Rc;

/// Finds the seals that list the owner `k.subject` with the indexes of a new log. Each branch
/// repeats the predicate of its index, which the planner could otherwise not use. The last also has
/// `personal IS NOT NULL`, so that it can use the GIN index of an older log during its conversion.
const LOOKUP_BY_POSITION: &str = "
SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE
  AND hashtext(personal -> 0 ->> 'person') = hashtext(k.subject) AND personal -> 0 ->> 'person' = k.subject
UNION ALL SELECT chain, sequence, entry FROM <seal>
WHERE personal -> 1 ->> 'person' IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE
  AND hashtext(personal -> 1 ->> 'person') = hashtext(k.subject) AND personal -> 1 ->> 'person' = k.subject
UNION ALL SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object'
  AND jsonb_path_query_array(personal, '$[*].person') ? k.subject";

/// Finds the seals that list the owner `k.subject` with the GIN index of an older log.
const LOOKUP_IN_ONE_GIN: &str = "
SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_path_query_array(personal, '$[*].person') ? k.subject";

/// Finds the seals that list one of the owners $1 in a single scan, if an index is missing.
const SCAN: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject
FROM <seal> s, jsonb_array_elements_text(jsonb_path_query_array(s.personal, '$[*].person')) k (subject)
WHERE k.subject = ANY ($1)";

/// An index on `<log>_seal.personal`.
#[derive(Clone, Copy)]
enum OwnerIndex {
    FirstOwner,
    SecondOwner,
    /// The GIN index on the lists with three or more objects.
    LongLists,
}

impl OwnerIndex {
    /// Returns what the index finds, in the words of `status()`.
    fn title(self) -> &'static str {
        match self {
            OwnerIndex::FirstOwner => "first owners",
            OwnerIndex::SecondOwner => "second owners",
            OwnerIndex::LongLists => "further owners",
        }
    }

    /// Returns the part of CREATE INDEX after the table's name. The B-trees index a hash, because
    /// an owner's name can be too long for a B-tree.
    fn definition(self) -> &'static str {
        match self {
            OwnerIndex::FirstOwner => {
                "(hashtext(personal -> 0 ->> 'person')) \
                 WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE"
            }
            OwnerIndex::SecondOwner => {
                "(hashtext(personal -> 1 ->> 'person')) \
                 WHERE personal -> 1 ->> 'person' IS NOT NULL \
                 AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE"
            }
            OwnerIndex::LongLists => {
                "USING gin (jsonb_path_query_array(personal, '$[*].person')) \
                 WHERE jsonb_typeof(personal -> 2) = 'object'"
            }
        }
    }
}

/// Tells which indexes the table of seals $1 has. They are recognized by their expressions, because
/// the owner of a converted log has chosen their names.
const EXISTING: &str = "
SELECT bool_or(expression ~ 'hashtext.*personal\"? -> 0') IS TRUE,
       bool_or(expression ~ 'hashtext.*personal\"? -> 1') IS TRUE,
       bool_or(expression ~ 'jsonb_path_query_array') IS TRUE,
       bool_or(expression ~ 'jsonb_path_query_array' AND predicate !~ 'jsonb_typeof') IS TRUE
FROM pg_index, pg_get_expr(indexprs, indrelid) expression, coalesce(pg_get_expr(indpred, indrelid), '') predicate
WHERE indrelid = $1 AND indisvalid";

#[derive(Default)]
struct ExistingIndexes {
    has_first_owner: bool,
    has_second_owner: bool,
    has_long_lists: bool,
    has_all_lists: bool,
}

impl ExistingIndexes {
    fn of(seals: Oid) -> ExistingIndexes {
        let read = |row: &query::Record| ExistingIndexes {
            has_first_owner: row.required(1),
            has_second_owner: row.required(2),
            has_long_lists: row.required(3),
            has_all_lists: row.required(4),
        };
        let mut rows = Snapshot::Latest.run(|| query::rows(EXISTING, &[seals.into()], read));
        rows.pop().unwrap_or_default()
    }

    /// Returns the indexes without which an erasure reads all seals.
    fn missing(&self) -> Vec<OwnerIndex> {
        if self.has_all_lists {
            return Vec::new();
        }
        let all = [
            (OwnerIndex::FirstOwner, self.has_first_owner),
            (OwnerIndex::SecondOwner, self.has_second_owner),
            (OwnerIndex::LongLists, self.has_long_lists),
        ];
        let missing = all.into_iter().filter(|(_, exists)| !exists);
        missing.map(|(index, _)| index).collect()
    }
}

/// The prepared query that finds the seals of the owners $1. It returns each seal's chain, sequence
/// number and entry, and the owner.
pub struct OwnerSearch {
    seals: Oid,
    pub statement: Statement,
}

impl Cacheable for OwnerSearch {
    fn depends_on(&self, table: Oid) -> bool {
        table == self.seals
    }
}

backend_state! {
    static SEARCHES: &'static TriggerCache<OwnerSearch> = TriggerCache::leak();
}

impl OwnerSearch {
    /// Returns the query that suits the log's indexes.
    pub fn of(log: &Log) -> Rc<Cached<OwnerSearch>> {
        let [seals, _] = log.side_tables();
        SEARCHES.with(|searches| searches.get(seals, || OwnerSearch::new(log, seals)))
    }

    fn new(log: &Log, seals: Oid) -> OwnerSearch {
        // Look up each owner separately. The operator `?|` would compare each seal with all owners.
        let for_each_owner = |lookup| {
            format!(
                "SELECT s.chain, s.sequence, s.entry::text, k.subject FROM unnest($1) k (subject), LATERAL ({lookup} OFFSET 0) s"
            )
        };
        let existing = ExistingIndexes::of(seals);
        let sql =
            if existing.has_first_owner && existing.has_second_owner && existing.has_long_lists {
                for_each_owner(LOOKUP_BY_POSITION)
            } else if existing.has_all_lists {
                for_each_owner(LOOKUP_IN_ONE_GIN)
            } else {
                SCAN.to_owned()
            };

        // The plan is kept while the table grows, so it must use the indexes of a small table too.
        let statement = Statement::new(log.sql(&sql), &[TEXTARRAYOID])
            .planned_under(vec![(c"enable_seqscan", "off")]);
        OwnerSearch { seals, statement }
    }
}

/// Creates the indexes that the log's table of seals, which has the OID `seals`, lacks.
pub fn create(log: &Log, seals: Oid) {
    for index in ExistingIndexes::of(seals).missing() {
        let name = match index {
            OwnerIndex::FirstOwner | OwnerIndex::SecondOwner => String::new(),
            // The GIN index has the name of an older log's, because the manual's conversion ends
            // by dropping that, and must also work on a new log.
            OwnerIndex::LongLists => {
                let gin = quote_ident(&format!("{}_person_idx", log.spec.side_tables[0]));
                format!("IF NOT EXISTS {gin}")
            }
        };
        let definition = index.definition();
        query::execute_ddl(&format!("CREATE INDEX {name} ON {} {definition}", log.seal));
    }
}

/// Reports the missing indexes of the current user's large logs.
pub fn findings() -> Vec<Finding> {
    const IS_LARGE: &str = "SELECT reltuples >= 100000 FROM pg_class WHERE oid = $1";
    guard::each(access::owned(None), |table| {
        if !query::is_true(IS_LARGE, &[table.into()]) {
            return Vec::new();
        }
        let Ok(log) = Log::look_up(table) else {
            return Vec::new();
        };
        let needs_indexes = !log.spec.erasable.is_empty();
        let Some(seals) = log.sides[0].filter(|_| needs_indexes) else {
            return Vec::new();
        };

        let missing = ExistingIndexes::of(seals).missing();
        let finding = |index: OwnerIndex| {
            let title = index.title();
            let definition = index.definition();
            let detail = format!(
                "each erasure reads all seals, because the index on their {title} is missing"
            );
            let create = format!("CREATE INDEX CONCURRENTLY ON {} {definition}", log.seal);
            Finding::warning(format!("{} {title}", log.seal), detail)
                .with_fix(Fix::repair("to create it", create))
        };
        missing.into_iter().map(finding).collect()
    })
}

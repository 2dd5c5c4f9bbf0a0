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
//!
//! A default log from release 0.14.0 on omits the rows from these indexes, and indexes its seals
//! by entry instead ([`SealIndexes::ByEntry`]). The erasure of a row has already found its entries
//! in the log. Their ids increase, so that index is written at its end, and not at a random page
//! whose first change after a checkpoint would log the whole page.

use super::Log;
use super::access;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::trigger_cache::{Cacheable, Cached, TriggerCache};
use crate::pg::query::{self, Snapshot, Statement};
use crate::text::template;
use pgrx::pg_sys::{Oid, TEXTARRAYOID};
use std::rc::Rc;

/// Finds the seals that list the owner `k.subject` with the indexes by position. Each branch
/// repeats the predicate of its index, which the planner could otherwise not use. The last also has
/// `personal IS NOT NULL`, so that it can use the GIN index of an older log during its conversion.
const LOOKUP_BY_POSITION: &str = "
SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE<first_is_person>
  AND hashtext(personal -> 0 ->> 'person') = hashtext(k.subject) AND personal -> 0 ->> 'person' = k.subject
UNION ALL SELECT chain, sequence, entry FROM <seal>
WHERE personal -> 1 ->> 'person' IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE<second_is_person>
  AND hashtext(personal -> 1 ->> 'person') = hashtext(k.subject) AND personal -> 1 ->> 'person' = k.subject
UNION ALL SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object'
  AND <owners> ? k.subject";

/// Finds the seals of the entries $2 that list the owner at the same position of $1.
const LOOKUP_BY_ENTRY: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject FROM unnest($1, $2::<key_type>[]) k (subject, entry), LATERAL (
    SELECT chain, sequence, entry FROM <seal>
    WHERE entry = k.entry AND personal IS NOT NULL AND jsonb_path_query_array(personal, '$[*].person') ? k.subject OFFSET 0) s";

/// Finds the seals that list the owner `k.subject` with the GIN index of an older log.
const LOOKUP_IN_ONE_GIN: &str = "
SELECT chain, sequence, entry FROM <seal>
WHERE personal IS NOT NULL AND jsonb_path_query_array(personal, '$[*].person') ? k.subject";

/// Finds the seals that list one of the owners $1 in a single scan, if an index is missing.
const SCAN: &str = "
SELECT s.chain, s.sequence, s.entry::text, k.subject
FROM <seal> s, jsonb_array_elements_text(jsonb_path_query_array(s.personal, '$[*].person')) k (subject)
WHERE k.subject = ANY ($1)";

/// How an erasure finds the seals of an audited row.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum SealIndexes {
    /// In the indexes on the owners, like those of a person.
    #[default]
    ByOwner,
    /// In an index on the entry's id. The indexes on the owners have only people.
    ByEntry,
}

impl SealIndexes {
    /// Fills in the placeholders by which the indexes of the two forms differ.
    fn fill(self, sql: &str) -> String {
        template::fill(sql, |placeholder| {
            let (of_all, of_people) = match placeholder {
                "first_is_person" => ("", " AND personal -> 0 ->> 'person' NOT LIKE 'record:%'"),
                "second_is_person" => ("", " AND personal -> 1 ->> 'person' NOT LIKE 'record:%'"),
                "owners" => (
                    "jsonb_path_query_array(personal, '$[*].person')",
                    r#"jsonb_path_query_array(personal, '$[*].person ? (!(@ starts with "record:"))')"#,
                ),
                _ => return None,
            };
            Some(match self {
                SealIndexes::ByOwner => of_all.to_owned(),
                SealIndexes::ByEntry => of_people.to_owned(),
            })
        })
    }
}

/// An index on `<log>_seal` that an erasure uses.
#[derive(Clone, Copy)]
enum OwnerIndex {
    Entries,
    FirstOwner,
    SecondOwner,
    /// The GIN index on the lists with three or more objects.
    LongLists,
}

impl OwnerIndex {
    /// Returns what the index finds, in the words of `status()`.
    fn title(self) -> &'static str {
        match self {
            OwnerIndex::Entries => "entries",
            OwnerIndex::FirstOwner => "first owners",
            OwnerIndex::SecondOwner => "second owners",
            OwnerIndex::LongLists => "further owners",
        }
    }

    /// Returns the part of CREATE INDEX after the table's name. The B-trees index a hash, because
    /// an owner's name can be too long for a B-tree.
    fn definition(self, form: SealIndexes) -> String {
        form.fill(match self {
            // Without its second condition, the search for a person could read all of this index.
            OwnerIndex::Entries => {
                "(entry) WITH (deduplicate_items = off) WHERE personal IS NOT NULL AND entry IS NOT NULL"
            }
            OwnerIndex::FirstOwner => {
                "(hashtext(personal -> 0 ->> 'person')) \
                 WHERE personal IS NOT NULL AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE<first_is_person>"
            }
            OwnerIndex::SecondOwner => {
                "(hashtext(personal -> 1 ->> 'person')) \
                 WHERE personal -> 1 ->> 'person' IS NOT NULL \
                 AND jsonb_typeof(personal -> 2) = 'object' IS NOT TRUE<second_is_person>"
            }
            OwnerIndex::LongLists => {
                "USING gin (<owners>) WHERE jsonb_typeof(personal -> 2) = 'object'"
            }
        })
    }
}

/// Lists the indexes of the table of seals $1. They are recognized by their expressions, because the
/// owner of a converted log has chosen their names.
const EXISTING: &str = "
SELECT concat(pg_get_expr(indexprs, indrelid), ' ', pg_get_expr(indpred, indrelid)) ~ 'record:',
       pg_get_indexdef(indexrelid, 1, true), coalesce(pg_get_expr(indpred, indrelid), '')
FROM pg_index WHERE indrelid = $1 AND indisvalid";

/// The indexes of a table of seals, each with its form. The manual's conversion of an older log,
/// run on a new one, leaves indexes of both forms.
#[derive(Default)]
struct ExistingIndexes {
    has_entries: bool,
    first_owner: Option<SealIndexes>,
    second_owner: Option<SealIndexes>,
    long_lists: Option<SealIndexes>,
    has_all_lists: bool,
}

impl ExistingIndexes {
    fn of(seals: Oid) -> ExistingIndexes {
        let mut existing = ExistingIndexes::default();
        let read = |row: &query::Record| {
            let form = Some(if row.required(1) {
                SealIndexes::ByEntry
            } else {
                SealIndexes::ByOwner
            });
            let key = row.required::<String>(2).replace(['"', '('], "");
            let predicate: String = row.required(3);

            if key == "entry" && predicate.contains("personal") {
                existing.has_entries = true;
            } else if key.starts_with("hashtextpersonal -> 0") {
                existing.first_owner = form;
            } else if key.starts_with("hashtextpersonal -> 1") {
                existing.second_owner = form;
            } else if key.starts_with("jsonb_path_query_array")
                && predicate.contains("jsonb_typeof")
            {
                existing.long_lists = form;
            } else if key.starts_with("jsonb_path_query_array") {
                existing.has_all_lists = true;
            }
        };
        Snapshot::Latest.run(|| query::for_each(EXISTING, &[seals.into()], read));
        existing
    }

    fn form(&self) -> SealIndexes {
        let forms = [self.first_owner, self.second_owner, self.long_lists];
        if self.has_entries || forms.contains(&Some(SealIndexes::ByEntry)) {
            SealIndexes::ByEntry
        } else {
            SealIndexes::ByOwner
        }
    }

    /// Returns the indexes without which an erasure reads all seals.
    fn missing(&self, form: SealIndexes) -> Vec<OwnerIndex> {
        if self.has_all_lists {
            return Vec::new();
        }
        let all = [
            (OwnerIndex::FirstOwner, self.first_owner.is_some()),
            (OwnerIndex::SecondOwner, self.second_owner.is_some()),
            (OwnerIndex::LongLists, self.long_lists.is_some()),
            (
                OwnerIndex::Entries,
                self.has_entries || form == SealIndexes::ByOwner,
            ),
        ];
        let missing = all.into_iter().filter(|(_, exists)| !exists);
        missing.map(|(index, _)| index).collect()
    }
}

/// The prepared queries that find seals. They return each seal's chain, sequence number and entry,
/// and the owner.
pub struct OwnerSearch {
    seals: Oid,
    /// Finds the seals of the owners $1. These must be people if the log has `of_entries`.
    pub of_owners: Statement,
    /// Finds the seals of the entries $2 that list the owner at the same position of $1. `None`
    /// unless the log's seals are indexed by entry.
    pub of_entries: Option<Statement>,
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
        let for_each_owner = |lookup: &str| {
            format!(
                "SELECT s.chain, s.sequence, s.entry::text, k.subject FROM unnest($1) k (subject), LATERAL ({lookup} OFFSET 0) s"
            )
        };
        let existing = ExistingIndexes::of(seals);
        let form = existing.form();
        let sql = if existing.has_all_lists {
            for_each_owner(LOOKUP_IN_ONE_GIN)
        } else if let Some(of_long_lists) = existing.long_lists
            && existing.missing(form).is_empty()
        {
            // A stricter condition still fits a B-tree of the other form, but the GIN index needs
            // its own expression.
            let owners = of_long_lists.fill("<owners>");
            for_each_owner(&form.fill(&LOOKUP_BY_POSITION.replace("<owners>", &owners)))
        } else {
            SCAN.to_owned()
        };

        // The plan is kept while the table grows, so it must use the indexes of a small table too.
        let prepare = |sql: &str, types: &[Oid]| {
            Statement::new(log.sql(sql), types).planned_under(vec![(c"enable_seqscan", "off")])
        };
        OwnerSearch {
            seals,
            of_owners: prepare(&sql, &[TEXTARRAYOID]),
            of_entries: existing
                .has_entries
                .then(|| prepare(LOOKUP_BY_ENTRY, &[TEXTARRAYOID; 2])),
        }
    }
}

/// Creates the indexes that the log's table of seals, which has the OID `seals`, lacks. A table
/// that is already indexed by entry keeps that form.
pub fn create(log: &Log, seals: Oid, wanted: SealIndexes) {
    let existing = ExistingIndexes::of(seals);
    let form = match wanted {
        SealIndexes::ByOwner => existing.form(),
        SealIndexes::ByEntry => wanted,
    };
    for index in existing.missing(form) {
        let name = match index {
            OwnerIndex::Entries | OwnerIndex::FirstOwner | OwnerIndex::SecondOwner => String::new(),
            // The GIN index has the name of an older log's, because the manual's conversion ends
            // by dropping that, and must also work on a new log.
            OwnerIndex::LongLists => {
                let gin = quote_ident(&format!("{}_person_idx", log.spec.side_tables[0]));
                format!("IF NOT EXISTS {gin}")
            }
        };
        let definition = index.definition(form);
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

        let existing = ExistingIndexes::of(seals);
        let form = existing.form();
        let finding = |index: OwnerIndex| {
            let title = index.title();
            let definition = index.definition(form);
            let detail = format!(
                "each erasure reads all seals, because the index on their {title} is missing"
            );
            let create = format!("CREATE INDEX CONCURRENTLY ON {} {definition}", log.seal);
            Finding::warning(format!("{} {title}", log.seal), detail)
                .with_fix(Fix::repair("to create it", create))
        };
        existing.missing(form).into_iter().map(finding).collect()
    })
}

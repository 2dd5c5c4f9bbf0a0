//! Verifies a log: its protection, its entries against their seals, and its seals against each other. All queries share
//! one snapshot, so commits of other sessions cause no false faults.

use super::chain::{Chain, Finding, Seal};
use super::hash::{Hash, from_bytes};
use super::log::Log;
use super::personal::{Secret, digest};
use super::{protection, unsealed};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::with_settings;
use crate::pg::statement::each_row;
use crate::pg::subtransaction::{attempt, message, sql_error_code};
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use pgrx::spi::SpiHeapTupleData;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

pub struct Fault {
    pub log: String,
    pub chain: Option<String>,
    pub finding: Finding,
}

/// A line of a checkpoint: the end that a chain had.
#[derive(Serialize, Deserialize)]
pub struct Mark {
    pub log: String,
    pub chain: String,
    pub size: i64,
    pub hash: String,
}

/// Returns the faults of the logs. `is_chosen`: the caller named the log, and perhaps renamed it since the checkpoint.
pub fn verify(logs: &[Oid], is_chosen: bool, chain: Option<&str>, marks: Vec<Mark>) -> Vec<Fault> {
    let mut marks: Vec<Mark> = marks
        .into_iter()
        .filter(|mark| chain.is_none_or(|chain| chain == mark.chain))
        .collect();
    let is_of_one = marks.windows(2).all(|pair| pair[0].log == pair[1].log);
    let mut faults = Vec::new();
    for table in logs {
        let name = table_name(*table);
        let of_log = marks.extract_if(.., |mark| mark.log == name || is_chosen && is_of_one);
        let of_log: Vec<Mark> = of_log.collect();
        if is_chosen && of_log.is_empty() && !marks.is_empty() {
            faults.push(unknown(
                name,
                None,
                "the checkpoint has no line about this log",
            ));
        }
        faults.extend(verify_log(*table, chain, &of_log));
    }
    if !is_chosen {
        let gone = |mark: Mark| {
            unknown(
                mark.log,
                Some(mark.chain),
                "the caller has no audit log of this name any more",
            )
        };
        faults.extend(marks.into_iter().map(gone));
    }
    faults
}

/// Returns the fault of a checkpoint that cannot be compared.
fn unknown(log: String, chain: Option<String>, detail: &str) -> Fault {
    let finding = Finding {
        sequence: None,
        entry: None,
        fault: "checkpoint",
        detail: detail.to_owned(),
    };
    Fault {
        log,
        chain,
        finding,
    }
}

/// Returns the faults of a log. One that cannot be read has a single fault that says why.
fn verify_log(table: Oid, chain: Option<&str>, marks: &[Mark]) -> Vec<Fault> {
    let faults = attempt(|| {
        let log = Log::open(table);
        let mut faults: Vec<Fault> = protection::faults(&log)
            .iter()
            .map(|detail| fault(&log, None, None, None, "protection", detail))
            .collect();
        log.as_owner(|| {
            let mut matched = Matched::default();
            faults.extend(in_parallel(|| entries(&log, chain, &mut matched)));
            faults.extend(links(&log, chain, &mut matched));
            faults.extend(broken(&log, marks));
        });
        faults.sort_by(|a, b| (&a.chain, a.finding.sequence).cmp(&(&b.chain, b.finding.sequence)));
        faults
    });
    faults.unwrap_or_else(|failure| {
        vec![Fault {
            log: table_name(table),
            chain: None,
            finding: Finding {
                sequence: None,
                entry: None,
                fault: "unreadable",
                detail: message(&failure),
            },
        }]
    })
}

pub fn table_name(table: Oid) -> String {
    let name =
        "SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class WHERE oid = $1";
    catalog::values::<String>(name, &[table.into()]).concat()
}

fn fault(
    log: &Log,
    chain: Option<String>,
    sequence: Option<i64>,
    entry: Option<String>,
    fault: &'static str,
    detail: &str,
) -> Fault {
    Fault {
        log: log.name(),
        chain,
        finding: Finding {
            sequence,
            entry,
            fault,
            detail: detail.to_owned(),
        },
    }
}

/// Parallel workers turn the values into bytes, which costs more than the planner expects, while this backend hashes.
/// Workers write text in the database's encoding, so another one than UTF8 gets none.
fn in_parallel<T>(work: impl FnOnce() -> T) -> T {
    let workers = match catalog::values("SELECT getdatabaseencoding() = 'UTF8'", &[])[..] {
        [true] => (c"parallel_tuple_cost", "0"),
        _ => (c"max_parallel_workers_per_gather", "0"),
    };
    with_settings(&[workers, (c"work_mem", "64MB"), (c"jit", "off")], work)
}

/// The seals whose entry was found: for each chain, a bit for each sequence number.
#[derive(Default)]
struct Matched(FxHashMap<Vec<u8>, FxHashMap<i64, u64>>);

impl Matched {
    /// Marks a seal. Returns false if it was marked already.
    fn insert(&mut self, chain: &[u8], sequence: i64) -> bool {
        let words = self.0.entry(chain.to_owned()).or_default();
        let (word, bit) = (
            words.entry(sequence >> 6).or_default(),
            1 << (sequence & 63),
        );
        std::mem::replace(word, *word | bit) & bit == 0
    }
}

/// SQL for the columns of row `l` that hold the time at which the transaction began.
fn times(log: &Log) -> Vec<String> {
    let exists = |name: &&String| log.columns.iter().any(|column| column.name == **name);
    let times = log.spec.times.iter().filter(exists);
    times
        .map(|name| format!("l.{}", quote_ident(name)))
        .collect()
}

/// Compares each entry with its seal.
fn entries(log: &Log, only: Option<&str>, matched: &mut Matched) -> Vec<Fault> {
    let is_invented = times(log)
        .into_iter()
        .map(|time| format!(" OR s.written_at <> {time}"));
    // Reads the children of the log too: their rows have no seals.
    let sql = format!(
        "SELECT coalesce(s.chain, {chain}), s.sequence, s.digest, s.personal::text, false{is_invented}, {key}, {values}
         FROM {log} l LEFT JOIN {seal} s ON s.entry = {key} AND l.tableoid = $2
         WHERE $1::text IS NULL OR coalesce(s.chain, {chain}) = $1",
        is_invented = is_invented.collect::<String>(),
        values = log.sent.join(", "),
        log = log.name(),
        seal = log.seal,
        key = log.key(),
        chain = log.chain(),
    );
    let waiting = unsealed::entries(log.table);
    let fills = fills_of(log);
    let latest: Vec<usize> = fills.iter().map(|(place, _)| *place).collect();
    let mut faults = Vec::new();
    each_row(&sql, &[only.into(), log.table.into()], |found| {
        let values = log.values(found, 7);
        let chain = found.bytes(1).unwrap_or_default();
        // A seal vouches for one row. Without its primary key, a log can hold copies.
        let sequence = found
            .get(2)
            .filter(|sequence| matched.insert(chain, *sequence));
        let secrets = Secret::list(found.get(4));
        let sealed = from_bytes(found.bytes(3));
        let is_sealed_without =
            |absent: &[usize]| digest(&log.columns, &values, &secrets, absent) == sealed;
        // The last columns may be younger than the seal, if they are NULL or still hold their first default.
        let untouched = fills.iter().take_while(|(place, fill)| {
            values[*place].is_none() || values[*place].as_deref() == fill.as_deref()
        });
        let is_right = (0..=untouched.count()).any(|count| is_sealed_without(&latest[..count]));
        let (name, detail) = match (sequence, found.get::<bool>(5)) {
            (None, _) if found.text(6).is_some_and(|key| waiting.contains(&key)) => return,
            (None, _) => ("unsealed", "the entry has no seal of its own"),
            _ if !is_right => ("changed", "the entry is not what was sealed"),
            (_, Some(true)) => (
                "invented time",
                "the entry has another time than that at which it was written",
            ),
            _ => return,
        };
        faults.push(fault(
            log,
            found.get(1),
            sequence,
            found.text(6),
            name,
            detail,
        ));
    });
    faults
}

/// Returns the values that columns had when they were added, the latest column first: the place of the column, and the
/// bytes of its value.
pub fn fills_of(log: &Log) -> Vec<(usize, Option<Vec<u8>>)> {
    let text =
        |row: &SpiHeapTupleData, place| row.get::<String>(place).map(Option::unwrap_or_default);
    let fills = catalog::rows(FILLS, &[log.table.into()], |row| {
        Ok((text(&row, 1)?, text(&row, 2)?))
    });
    let bytes = |(name, value): &(String, String)| {
        let place = log.columns.iter().position(|column| column.name == *name)?;
        if value.is_empty() {
            return Some((place, None));
        }
        let sql = format!(
            "SELECT {} FROM (SELECT {value} AS {}) l",
            log.sent[place],
            quote_ident(name)
        );
        Some((place, catalog::values::<Vec<u8>>(&sql, &[]).pop()))
    };
    fills.iter().filter_map(bytes).collect()
}

/// PostgreSQL knows with which value a column was added until it rewrites the table. Afterwards the default tells.
const FILLS: &str = "
SELECT attname::text, CASE WHEN missing IS NOT NULL THEN format('(%L::text[])[1]::%s', missing, type_name)
    WHEN expression ~ '^(''([^'']|'''')*''::[^()]*(\\([0-9, ]*\\))?|-?[0-9.]+|true|false)$' THEN format('(%s)::%s', expression, type_name) END
FROM (SELECT a.attname, a.attnum, CASE WHEN a.atthasmissing THEN a.attmissingval::text END AS missing,
             pg_get_expr(d.adbin, d.adrelid) AS expression, format_type(a.atttypid, a.atttypmod) AS type_name
      FROM pg_attribute a LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
      WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped) AS a
ORDER BY attnum DESC";

/// SQL for the rows `l` that have no seal.
pub fn without_seal(log: &Log) -> String {
    let (seal, key, table) = (&log.seal, log.key(), log.table.to_u32());
    format!("NOT EXISTS (SELECT FROM {seal} s WHERE s.entry = {key} AND l.tableoid = {table})")
}

/// Follows each chain from seal to seal, and finds the seals whose entry is gone.
fn links(log: &Log, only: Option<&str>, matched: &mut Matched) -> Vec<Fault> {
    let heads = format!(
        "SELECT chain, size, hash FROM {} WHERE $1::text IS NULL OR chain = $1",
        log.head
    );
    let heads = catalog::rows(&heads, &[only.into()], |row| {
        let head = (
            row.get::<i64>(2)?.unwrap_or_default(),
            from_bytes(row.get(3)?),
        );
        Ok((row.get::<String>(1)?.unwrap_or_default(), head))
    });
    let mut heads: BTreeMap<String, (i64, Hash)> = heads.into_iter().collect();
    let waiting = unsealed::of(log.table);
    let mut faults = Vec::new();
    let mut finish = |mut chain: Chain, head: Option<(i64, Hash)>| {
        let waiting = waiting.iter().filter(|item| item.chain == chain.name);
        let orders: Vec<_> = waiting.filter_map(|item| item.order.as_ref()).collect();
        orders.iter().for_each(|order| chain.account_for(order));
        let name = chain.name.clone();
        faults.extend(chain.finish(head).into_iter().map(|finding| Fault {
            log: log.name(),
            chain: Some(name.clone()),
            finding,
        }));
    };
    let seals = format!(
        "SELECT chain, sequence, written_at, digest, hash, entry,
                personal::text, erasure::text, entry IS NOT NULL OR erasure IS NULL
         FROM {} WHERE $1::text IS NULL OR chain = $1 ORDER BY chain, sequence",
        log.seal,
    );
    let mut current: Option<Chain> = None;
    each_row(&seals, &[only.into()], |row| {
        let (name, sequence): (_, i64) = (row.bytes(1).unwrap_or_default(), row.value(2));
        if let Some(chain) = current.take_if(|chain| chain.name.as_bytes() != name) {
            let head = heads.remove(&chain.name);
            finish(chain, head);
        }
        let chain = current.get_or_insert_with(|| Chain::new(row.value(1)));
        if row.value(9) && matched.insert(name, sequence) {
            chain.find(sequence, row.text(6), "missing", "the entry is gone");
        }
        let secrets = Secret::list(row.get(7)).into_iter();
        let seal = Seal {
            sequence,
            written_at: row.get(3).map(TimestampWithTimeZone::into_inner),
            digest: from_bytes(row.bytes(4)),
            hash: from_bytes(row.bytes(5)),
            erased: secrets.filter_map(|secret| secret.commitment).collect(),
            order: row.get(8),
        };
        chain.take(seal, || row.text(6));
    });
    if let Some(chain) = current {
        let head = heads.remove(&chain.name);
        finish(chain, head);
    }
    // A chain whose seals are all gone is truncated.
    for (name, head) in heads {
        finish(Chain::new(name), Some(head));
    }
    faults
}

/// Returns the present end of each chain. A log that cannot be read has none, and a warning says why.
pub fn checkpoint(table: Oid) -> Vec<Mark> {
    let marks = attempt(|| ends(&Log::open(table)));
    marks.unwrap_or_else(|failure| {
        warning!(
            "audit log {} is not in the checkpoint: {}",
            table_name(table),
            message(&failure)
        );
        Vec::new()
    })
}

fn ends(log: &Log) -> Vec<Mark> {
    let sql = format!(
        "SELECT chain, size, hash FROM {} WHERE size > 0 ORDER BY chain",
        log.head
    );
    log.as_owner(|| {
        catalog::rows(&sql, &[], |row| {
            Ok(Mark {
                log: log.name(),
                chain: row.get(1)?.unwrap_or_default(),
                size: row.get(2)?.unwrap_or_default(),
                hash: hex::encode(from_bytes(row.get(3)?)),
            })
        })
    })
}

/// Finds the chains that do not continue the checkpoint.
fn broken(log: &Log, marks: &[Mark]) -> Vec<Fault> {
    let sql = format!(
        "SELECT hash FROM {} WHERE chain = $1 AND sequence = $2",
        log.seal
    );
    let broken = marks.iter().filter(|mark| {
        let place = [mark.chain.as_str().into(), mark.size.into()];
        catalog::values::<Vec<u8>>(&sql, &place).first() != hex::decode(&mark.hash).ok().as_ref()
    });
    broken
        .map(|mark| {
            let detail = format!(
                "the chain does not continue the checkpoint of {} entries",
                mark.size
            );
            let chain = Some(mark.chain.clone());
            fault(log, chain, Some(mark.size), None, "checkpoint", &detail)
        })
        .collect()
}

/// Returns the log's name, its number of chains and of sealed entries, and what weakens its protection.
pub fn summary(table: Oid) -> (String, Option<i64>, Option<i64>, Option<String>) {
    let read = attempt(|| {
        let log = Log::open(table);
        let sql = format!(
            "SELECT count(*), coalesce(sum(size), 0)::bigint FROM {} WHERE size > 0",
            log.head
        );
        let sizes = log.as_owner(|| catalog::rows(&sql, &[], |row| Ok((row.get(1)?, row.get(2)?))));
        let (chains, entries) = sizes.into_iter().next().unwrap_or_default();
        let faults = protection::faults(&log);
        (
            log.name(),
            chains,
            entries,
            (!faults.is_empty()).then(|| faults.join("; ")),
        )
    });
    read.unwrap_or_else(|failure| match sql_error_code(&failure) {
        // Another session's lock is no fault of the log.
        PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE => failure.rethrow(),
        _ => (table_name(table), None, None, Some(message(&failure))),
    })
}

//! Locks the heads of an audit log's hash chains, and appends seals to them. Writes both tables
//! without SPI.
//!
//! The locks prevent gaps and forks in a chain. To avoid deadlocks, each call of [`Heads::lock`]
//! locks its chains in name order, and the lanes of a chain in number order.
//!
//! Terms:
//! - seal: the row of `<log>_seal` that links an entry to its hash chain
//! - head: the row of `<log>_head` with a chain's length and latest hash
//! - lane: one of a chain's parallel subchains, which let transactions commit concurrently
//! - erasure record: a sealed list of the personal values that an erasure removed

use super::lane;
use super::unsealed::{Item, LanesByChain};
use crate::engines::audit::log::Log;
use crate::engines::audit::log::hash::{self, Hash, START};
use crate::engines::audit::log::note::CHAIN as NOTES;
use crate::engines::audit::log::stored_secrets;
use crate::pg::direct::direct_table::{DirectTable, DirectValue, IfBusy, LockedRow};
use pgrx::pg_sys::TimestampTz;
use rustc_hash::FxBuildHasher;
use std::cell::Cell;
use std::hash::BuildHasher;

/// A lane's locked row of `<log>_head`. Appending changes `size` and `hash` in memory, and
/// [`Heads::store`] writes them back.
struct Head {
    lane: u8,
    name: String,
    row: LockedRow,
    size: i64,
    hash: Hash,
    is_changed: bool,
}

pub struct Heads {
    seals: DirectTable<8>,
    heads: DirectTable<3>,
    /// The locked lanes of each chain, sorted by chain name for binary search. New entries are
    /// appended to the first locked lane.
    chains: Vec<(String, Vec<Head>)>,
}

backend_state! {
    /// A small hash table of the chains whose lane 1 this backend found locked, so that it can
    /// return to the lane that it used instead. Each slot has the hash of the log and chain, the
    /// last lane used, and the number of commits since lane 1 was used.
    static CONTENDED: [Cell<(u64, u8, u8)>; 16] = const { [const { Cell::new((0, 1, 0)) }; 16] };
}

impl Heads {
    pub fn open(log: &Log) -> Heads {
        let [seals, heads] = log.side_tables();
        let of_seal = &[
            "chain",
            "sequence",
            "entry",
            "written_at",
            "digest",
            "hash",
            "personal",
            "erasure",
        ];
        Heads {
            heads: DirectTable::open(heads, &["chain", "size", "hash"]),
            seals: DirectTable::open(seals, of_seal),
            chains: Vec::new(),
        }
    }

    /// Checks that writing seals and heads runs only PostgreSQL's built-in code, and no
    /// user-defined trigger or function.
    pub fn is_plain(&self) -> bool {
        self.heads.is_plain() && self.seals.is_plain()
    }

    /// Locks the listed lanes of each chain in `wanted`, waiting if necessary. For a chain with an
    /// empty list, locks any one lane.
    pub fn lock(&mut self, log: &Log, wanted: LanesByChain) {
        for (chain, needed) in wanted {
            let wait = |lane| self.lock_lane(&chain, lane, IfBusy::Wait);
            let mut lanes: Vec<_> = needed.into_iter().filter_map(wait).collect();
            if lanes.is_empty() {
                lanes.extend(self.lock_any(log, &chain));
            }
            self.chains.push((chain, lanes));
        }
    }

    /// Locks a free lane of the chain, preferably lane 1. Waits only if all lanes are locked.
    ///
    /// After four commits in other lanes, a backend prefers its last lane, and tries lane 1 first
    /// only at every 32nd commit. Busy backends thus keep a lane each, and find its head without an
    /// index lookup.
    fn lock_any(&self, log: &Log, chain: &str) -> Option<Head> {
        let lanes = if chain == NOTES { 1 } else { log.lanes };
        let key = FxBuildHasher.hash_one((log.table, chain));
        let (known, last, commits) = CONTENDED.with(|all| all[key as usize % all.len()].get());
        let (last, commits) = if known == key {
            (last, commits)
        } else {
            (1, 0)
        };

        let start = last.min(lanes);
        let preferred = if commits < 4 || commits % 32 == 0 {
            1
        } else {
            start
        };
        let others = (start..=lanes)
            .chain(1..start)
            .filter(|lane| *lane != preferred);

        for lane in [preferred].into_iter().chain(others) {
            if let Some(head) = self.lock_lane(chain, lane, IfBusy::Skip) {
                if lane > 1 || known == key {
                    let commits = if lane > 1 { commits.wrapping_add(1) } else { 0 };
                    CONTENDED.with(|all| all[key as usize % all.len()].set((key, lane, commits)));
                }
                return Some(head);
            }
        }

        self.heads.count_wait();
        let queue = 1 + (std::process::id() % u32::from(lanes)) as u8;
        self.lock_lane(chain, queue, IfBusy::Wait)
    }

    fn lock_lane(&self, chain: &str, lane: u8, if_busy: IfBusy) -> Option<Head> {
        let name = lane::name(chain, lane);
        let empty = [
            DirectValue::Text(&name),
            DirectValue::Number(0),
            DirectValue::Bytes(&START),
        ];
        let row = self.heads.lock(&name, if_busy, empty)?;
        Some(Head {
            lane,
            row,
            size: self.heads.number(1),
            hash: hash::from_bytes(Some(&self.heads.bytes(2))),
            is_changed: false,
            name,
        })
    }

    /// Inserts the seal for `item`, whose chain must already be locked. `written_at` is `None` if
    /// an entry's time is unknown, as for a row that existed before its table became a log.
    pub fn append(&mut self, item: &Item, written_at: Option<TimestampTz>) {
        let is_fit = |head: &&mut Head| item.lane.is_none_or(|lane| lane == head.lane);
        let index = self
            .chains
            .binary_search_by_key(&&item.chain, |(chain, _)| chain);
        let Some(head) = index
            .ok()
            .and_then(|index| self.chains[index].1.iter_mut().find(is_fit))
        else {
            unreachable!("the lane of each item is locked")
        };

        head.size += 1;
        head.hash = hash::link(&head.hash, &head.name, head.size, written_at, &item.digest);
        head.is_changed = true;

        let secrets = (!item.secrets.is_empty())
            .then(|| stored_secrets::write(item.seed.as_ref(), &item.secrets));
        self.seals.insert([
            DirectValue::Text(&head.name),
            DirectValue::Number(head.size),
            item.entry
                .as_deref()
                .map_or(DirectValue::Null, DirectValue::Text),
            written_at.map_or(DirectValue::Null, DirectValue::Time),
            DirectValue::Bytes(&item.digest),
            DirectValue::Bytes(&head.hash),
            secrets
                .as_deref()
                .map_or(DirectValue::Null, DirectValue::Jsonb),
            item.order
                .as_deref()
                .map_or(DirectValue::Null, DirectValue::Text),
        ]);
    }

    /// Writes the new lengths and hashes to `<log>_head`. Those rows stay locked until the
    /// transaction ends.
    pub fn store(self) {
        for head in self
            .chains
            .iter()
            .flat_map(|(_, lanes)| lanes)
            .filter(|head| head.is_changed)
        {
            let row = [
                DirectValue::Text(&head.name),
                DirectValue::Number(head.size),
                DirectValue::Bytes(&head.hash),
            ];
            self.heads.update(head.row, row);
        }
        self.seals.close();
        self.heads.close();
    }
}

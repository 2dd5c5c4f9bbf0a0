//! Seeded property tests of an audit log's hashes, and of the verification of a chain of hash
//! records (seals).

use super::chain::{ChainVerifier, ErasureRecord, Seal, text_digest};
use super::fault::FaultKind;
use crate::engines::audit::log::hash::{self, Hash, START};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;
use sha2::{Digest, Sha256};

/// Models `sha256(array_send(parts))` for an array of `bytea`.
fn sent(parts: &[Vec<u8>]) -> Hash {
    let mut text = format!("000000010000000000000011{:08x}00000001", parts.len());
    for part in parts {
        text += &format!("{:08x}{}", part.len(), hex::encode(part));
    }
    Sha256::digest(hex::decode(text).unwrap()).into()
}

/// Appends a seal to the chain `orders`. Computes its hash from the documented format,
/// independently of the code under test.
fn append(seals: &mut Vec<Seal>, digest: Hash, written_at: Option<i64>) {
    let sequence = seals.len() as i64 + 1;
    let previous = seals.last().map_or(START, |seal| seal.hash);
    let time = written_at.map_or(Vec::new(), |time| time.to_be_bytes().to_vec());
    let hash = sent(&[
        previous.to_vec(),
        b"orders".to_vec(),
        sequence.to_be_bytes().to_vec(),
        time,
        digest.to_vec(),
    ]);
    seals.push(Seal {
        sequence,
        written_at,
        digest,
        hash,
        erased: Vec::new(),
        order: None,
    });
}

#[derive(Clone, Copy, Debug)]
enum Tampering {
    Nothing,
    Digest,
    Hash,
    Time,
    Deletion,
    Erasure,
    OrderedErasure,
}

const TAMPERINGS: &[Tampering] = &[
    Tampering::Nothing,
    Tampering::Digest,
    Tampering::Hash,
    Tampering::Time,
    Tampering::Deletion,
    Tampering::Erasure,
    Tampering::OrderedErasure,
];

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    fn a_hash_is_that_of_the_sent_array_however_its_parts_are_split(parts in vec(vec(any::<u8>(), 0..700), 1..6), split: Index) {
        let pieces = parts.iter().map(|part| part.split_at(split.index(part.len() + 1)).into());
        prop_assert_eq!(hash::hash_of::<2>(pieces), sent(&parts));
    }

    #[test]
    fn pieces_are_hashed_like_their_concatenation(pieces in vec(vec(any::<u8>(), 0..150), 0..5)) {
        let slices: Vec<_> = pieces.iter().map(Vec::as_slice).collect();
        prop_assert_eq!(hash::sha256(&slices), Hash::from(Sha256::digest(pieces.concat())));
    }

    #[test]
    fn one_change_of_a_chain_is_one_fault_at_its_seal(
        entries in vec(any::<(Hash, Option<i64>)>(), 1..9), place: Index, change in prop::sample::select(TAMPERINGS)
    ) {
        let mut seals = Vec::new();
        entries.iter().for_each(|(digest, time)| append(&mut seals, *digest, *time));
        let place = place.index(seals.len());
        let sequence = seals[place].sequence;
        if let Tampering::OrderedErasure = change {
            let order = ErasureRecord { by: "owner".into(), erased: [(sequence, vec!["gone".into()])].into() };
            let order = serde_json::to_string(&order).unwrap();
            append(&mut seals, text_digest(&order), None);
            seals[entries.len()].order = Some(order);
        }
        let head = seals.last().map(|seal| (seal.sequence, seal.hash));

        match change {
            Tampering::Nothing => (),
            Tampering::Digest => seals[place].digest[0] ^= 1,
            Tampering::Hash => seals[place].hash[31] ^= 1,
            Tampering::Time => seals[place].written_at = Some(seals[place].written_at.map_or(0, |time| time ^ 1)),
            Tampering::Deletion => drop(seals.remove(place)),
            Tampering::Erasure | Tampering::OrderedErasure => seals[place].erased.push("gone".into()),
        }

        let expected = match change {
            Tampering::Nothing | Tampering::OrderedErasure => None,
            Tampering::Digest | Tampering::Hash | Tampering::Time => Some(FaultKind::BrokenLink),
            Tampering::Deletion if place == seals.len() => Some(FaultKind::Truncated),
            Tampering::Deletion => Some(FaultKind::MissingSeal),
            Tampering::Erasure => Some(FaultKind::Erased),
        };

        let mut chain = ChainVerifier::new("orders".into(), 0);
        seals.into_iter().for_each(|seal| chain.check_seal(seal, || None));
        let found = Vec::from_iter(chain.finish(head).into_iter().map(|one| (one.sequence, one.fault)));
        prop_assert_eq!(found, Vec::from_iter(expected.map(|fault| (Some(sequence), fault))));
    }
}

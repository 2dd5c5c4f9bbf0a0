//! Types for the JSON documents of the linkup module, for serde. The flattened field makes serde refuse an array in
//! place of an object.

use crate::text::json::{checked, parse};
use serde::Deserialize;
use std::collections::{BTreeMap, HashSet};

pub const KINDS: [&str; 4] = ["fingerprint", "activity_patterns", "boundaries", "brief"];

/// Returns where a document departs from the shape of its kind, and how. `None` for an unknown kind.
pub fn fault(kind: &str, text: &str) -> Option<Option<String>> {
    Some(match kind {
        "fingerprint" => parse::<Fingerprint>(text).err(),
        "activity_patterns" => parse::<Patterns>(text).err(),
        "boundaries" => parse::<Boundaries>(text).err(),
        "brief" => parse::<Brief>(text).err(),
        _ => return None,
    })
}

/// The factors of a Friend Fingerprint.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "an object")]
struct Fingerprint {
    connection_depth: Factor,
    social_pace: Factor,
    group_size_comfort: Factor,
    conversation_style: Factor,
    emotional_openness: Factor,
    humor_style: Factor,
    energy_level: Factor,
    novelty_seeking: Factor,
    planning_style: Factor,
    reliability: Factor,
    shared_values: Factor,
    conflict_style: Factor,
    #[serde(flatten)]
    _object: (),
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Factor {
    range_value: Share,
    confidence: Share,
    #[serde(default)]
    freshness_days: Days,
    #[serde(default)]
    sources: BTreeMap<Name, Share>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(try_from = "Vec<Pattern>")]
struct Patterns;

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Pattern {
    activity_key: Name,
    #[serde(default)]
    motive_weights: BTreeMap<Name, Share>,
    #[serde(default)]
    constraints: BTreeMap<Name, bool>,
    #[serde(default)]
    preferred_windows: DistinctNames,
    #[serde(default)]
    confidence: Share,
    #[serde(default)]
    freshness_days: Days,
    #[serde(flatten)]
    _object: (),
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "an object")]
struct Boundaries {
    no_thanks: DistinctNames,
    hard_constraints: BTreeMap<Name, bool>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Brief {
    activity_key: Name,
    time_window: Words,
    #[serde(default)]
    motive_emphasis: BTreeMap<Name, Share>,
    #[serde(default)]
    constraints: BTreeMap<Name, bool>,
    #[serde(default)]
    group_size: GroupSize,
    #[serde(flatten)]
    _object: (),
}

#[derive(Default, Deserialize)]
#[serde(try_from = "Size")]
struct GroupSize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Size {
    min: u16,
    max: u16,
    #[serde(flatten)]
    _object: (),
}

/// A number from 0 to 1.
#[derive(Default, Deserialize)]
#[serde(try_from = "f64")]
struct Share;

#[derive(Default, Deserialize)]
#[serde(try_from = "u32")]
struct Days;

#[derive(Deserialize, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[serde(try_from = "String")]
struct Name(String);

/// Names without repetition.
#[derive(Default, Deserialize)]
#[serde(try_from = "Vec<Name>")]
struct DistinctNames;

/// A short text.
#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Words;

checked! {
    f64 => Share, |value| (0.0..=1.0).contains(&value), "{value} is not a number from 0 to 1", Share;
    u32 => Days, |value| value <= 100_000, "{value} days are too many", Days;
    String => Name, |value| is_name(&value), "\"{value:.60}\" is not a name (a-z, 0-9, _)", Name(value);
    String => Words, |value| !value.trim().is_empty() && value.chars().count() <= 200, "\"{value:.60}\" is not a short text", Words;
    Vec<Name> => DistinctNames, |value| are_distinct(value.iter()), "a name is there twice", DistinctNames;
    Vec<Pattern> => Patterns, |value| are_distinct(value.iter().map(|pattern| &pattern.activity_key)), "an activity_key is there twice", Patterns;
    Size => GroupSize, |value| 2 <= value.min && value.min <= value.max && value.max <= 1_000, "min and max must be from 2 to 1000, and min no more than max", GroupSize;
}

fn is_name(text: &str) -> bool {
    let is_part = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_';
    text.len() <= 200
        && text.starts_with(|first: char| first.is_ascii_lowercase())
        && text.bytes().all(is_part)
}

fn are_distinct<'a>(mut names: impl Iterator<Item = &'a Name>) -> bool {
    let mut seen = HashSet::new();
    names.all(|name| seen.insert(name))
}

#[cfg(test)]
#[path = "document_tests.rs"]
mod tests;

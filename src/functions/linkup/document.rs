//! Validates the JSON documents of the linkup module, by parsing them with serde.
//!
//! Objects may have unknown keys, and `Option` fields may be null. The flattened field `_object`
//! makes serde reject an array in place of an object.
//!
//! A fingerprint describes a user's personality by named factors, as in
//! `{"social_pace": {"range_value": 0.4, "confidence": 0.5}}`.

use crate::text::json::{checked, parse};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

pub const KINDS: [&str; 4] = ["fingerprint", "activity_patterns", "boundaries", "brief"];

/// Returns `Some(None)` for a valid document, `Some(Some(error))` with the JSON path and the reason
/// for an invalid one, and `None` for an unknown `kind`.
pub fn fault(kind: &str, text: &str) -> Option<Option<String>> {
    Some(match kind {
        "fingerprint" => factors(text).err(),
        "activity_patterns" => parse::<Vec<Pattern>>(text).err(),
        "boundaries" => parse::<Boundaries>(text).err(),
        "brief" => parse::<Brief>(text).err(),
        _ => return None,
    })
}

/// Keys that are always validated as factors, so `"social_pace": 3` is an error. Any other key
/// counts as a factor only if its value is an object.
const KNOWN_FACTORS: [&str; 2] = ["connection_depth", "social_pace"];

/// Parses a fingerprint. Ignores unknown keys whose values are not objects, such as `"version": 2`.
fn factors(text: &str) -> Result<BTreeMap<Name, Factor>, String> {
    let mut entries = parse::<BTreeMap<String, Value>>(text)?;
    entries.retain(|key, value| value.is_object() || KNOWN_FACTORS.contains(&key.as_str()));
    parse(&Value::Object(Map::from_iter(entries)).to_string())
}

type Weights = BTreeMap<Name, Share>;

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Factor {
    range_value: Option<Share>,
    confidence: Option<Share>,
    freshness_days: Option<Days>,
    sources: Option<Weights>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Pattern {
    activity_key: Name,
    motive_weights: Option<Weights>,
    constraints: Option<Conditions>,
    preferred_windows: Option<Vec<Name>>,
    confidence: Option<Share>,
    freshness_days: Option<Days>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Boundaries {
    no_thanks: Option<Vec<Name>>,
    hard_constraints: Option<Conditions>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Brief {
    activity_key: Name,
    time_window: Option<Name>,
    motive_emphasis: Option<Weights>,
    constraints: Option<Conditions>,
    group_size: Option<GroupSize>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Conditions {
    quiet: Option<bool>,
    indoor: Option<bool>,
    smoking: Option<bool>,
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(try_from = "Size")]
struct GroupSize;

#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Size {
    min: Option<u16>,
    max: Option<u16>,
    #[serde(flatten)]
    _object: (),
}

/// A number from 0 to 1.
#[derive(Deserialize)]
#[serde(try_from = "f64")]
struct Share;

#[derive(Deserialize)]
#[serde(try_from = "f64")]
struct Days;

/// A string of at most 200 characters that is not blank.
#[derive(Deserialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(try_from = "String")]
struct Name(String);

checked! {
    f64 => Share, |value| (0.0..=1.0).contains(&value), "{value} is not a number from 0 to 1", Share;
    f64 => Days, |value| (0.0..=100_000.0).contains(&value), "{value} is not a number of days from 0 to 100000", Days;
    String => Name, |value| !value.trim().is_empty() && value.chars().count() <= 200, "\"{value:.60}\" is not a short text (1 to 200 characters)", Name(value);
    Size => GroupSize, |value| [Some(2), value.min, value.max, Some(1_000)].iter().flatten().is_sorted(), "min and max must be from 2 to 1000, and min no more than max", GroupSize;
}

#[cfg(test)]
#[path = "document_tests.rs"]
mod tests;

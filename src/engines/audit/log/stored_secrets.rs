//! Reads and writes the column `<log>_seal.personal`. It lists an audit entry's erasable values
//! ([`Secret`]s), each with its column, its owner and the salt of its hash. The long form is a JSON
//! array with one object per secret. A log with the option `compact_seals` writes this compact form
//! instead:
//!
//! `[{"person": "actor:7"}, {"person": "record:12"}, "<seed in base64> 0a0b1c1d1e", "remark"]`
//!
//! The owners come first, as the objects that the indexes of the seals expect. The seed is
//! followed by a code for each [`Secret`]: the index of its owner and a letter for its column, in
//! upper case for an id inside a JSON value. The letters count through [`DEFAULT_COLUMNS`], and
//! then through the names at the end of the array.
//!
//! The seed yields every salt of its entry. An erasure must therefore replace this form with the
//! long one.

use super::hash::sha256;
use super::personal::{Salt, Secret};
use crate::pg::rows::jsonb_format::{self, JsonbElement};
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use serde::Serialize;
use serde_json::Value;

pub type SaltSeed = [u8; 16];

/// The columns that the letters `a` to `d` stand for. Stored data depends on this list, so it must
/// never change.
const DEFAULT_COLUMNS: [&str; 4] = ["actor_id", "context", "old_data", "new_data"];

/// Parses the long or the compact form. NULL yields an empty list, and damaged or unknown text
/// `None`.
pub fn read(text: Option<String>) -> Option<Vec<Secret>> {
    let Some(text) = text else {
        return Some(Vec::new());
    };
    read_compact(&text).or_else(|| serde_json::from_str(&text).ok())
}

/// Encodes the secrets as binary `jsonb`. Uses the compact form if their salts were derived from
/// `seed` and there are enough letters for their columns.
pub fn write(seed: Option<&SaltSeed>, secrets: &[Secret]) -> Vec<u8> {
    if let Some(compact) = seed.and_then(|seed| write_compact(seed, secrets)) {
        return compact;
    }
    let objects: Vec<_> = secrets.iter().map(Secret::object).collect();
    jsonb_format::array(objects.iter().map(|object| JsonbElement::Container(object)))
}

/// The column `personal` as an export shows it, which is always the long form.
#[derive(Serialize)]
#[serde(untagged)]
pub enum Exported {
    AsStored(Value),
    Expanded(Vec<ExpandedSecret>),
}

/// The fields are in the order of `jsonb`, so that both stored forms are exported alike.
#[derive(Serialize)]
pub struct ExpandedSecret {
    salt: Option<Salt>,
    column: String,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    inside: bool,
    person: Option<String>,
}

/// Converts a stored value to the long form, because an export must never contain a seed.
pub fn exported(text: &str) -> Option<Exported> {
    let Some(secrets) = read_compact(text) else {
        return serde_json::from_str(text).ok().map(Exported::AsStored);
    };
    let expand = |secret: Secret| ExpandedSecret {
        salt: secret.salt,
        column: secret.column,
        inside: secret.inside,
        person: secret.person,
    };
    Some(Exported::Expanded(
        secrets.into_iter().map(expand).collect(),
    ))
}

/// Gives each secret its salt. The halves of `sha256(seed || n)` are the salts `2n` and `2n + 1`.
pub fn derive_salts(seed: &SaltSeed, secrets: &mut [Secret]) {
    for (number, pair) in (0_u32..).zip(secrets.chunks_mut(2)) {
        let hash = sha256(&[seed, &number.to_be_bytes()]);
        for (secret, salt) in pair.iter_mut().zip(hash.as_chunks().0) {
            secret.salt = Some(Salt(*salt));
        }
    }
}

/// Returns `None` if the 26 letters do not suffice for the columns, or if a secret has no owner.
fn write_compact(seed: &SaltSeed, secrets: &[Secret]) -> Option<Vec<u8>> {
    let mut owners = Vec::new();
    let mut columns = DEFAULT_COLUMNS.to_vec();
    let mut codes = String::with_capacity(64);
    let mut encoded = [0; 22];
    STANDARD_NO_PAD.encode_slice(seed, &mut encoded).ok()?;
    codes.push_str(str::from_utf8(&encoded).ok()?);
    codes.push(' ');

    for secret in secrets {
        let mut letters = if secret.inside { 'A'..='Z' } else { 'a'..='z' };
        match find_or_add(&mut owners, secret.person.as_ref()?) {
            digit @ 0..10 => codes.push(char::from(b'0' + digit as u8)),
            owner => codes += &owner.to_string(),
        }
        codes.push(letters.nth(find_or_add(&mut columns, &secret.column))?);
    }

    let owners: Vec<_> = owners
        .iter()
        .map(|owner| jsonb_format::object(&[(b"person", JsonbElement::Text(owner.as_bytes()))]))
        .collect();
    let mut elements = Vec::with_capacity(owners.len() + 1);
    elements.extend(owners.iter().map(|owner| JsonbElement::Container(owner)));
    elements.push(JsonbElement::Text(codes.as_bytes()));
    for name in &columns[DEFAULT_COLUMNS.len()..] {
        elements.push(JsonbElement::Text(name.as_bytes()));
    }
    Some(jsonb_format::array(elements.into_iter()))
}

fn find_or_add<'a>(names: &mut Vec<&'a str>, name: &'a str) -> usize {
    let found = names.iter().position(|known| *known == name);
    found.unwrap_or_else(|| {
        names.push(name);
        names.len() - 1
    })
}

fn read_compact(text: &str) -> Option<Vec<Secret>> {
    // Only the compact form ends with a string. Return early for the long form, which the caller
    // would otherwise parse a second time.
    if !text.ends_with("\"]") {
        return None;
    }

    let elements: Vec<Value> = serde_json::from_str(text).ok()?;
    let (owners, strings) = elements.split_at(elements.iter().position(Value::is_string)?);
    let (seed, codes) = strings[0].as_str()?.split_once(' ')?;
    let seed = STANDARD_NO_PAD.decode(seed).ok()?.try_into().ok()?;
    let mut columns = DEFAULT_COLUMNS.to_vec();
    for name in &strings[1..] {
        columns.push(name.as_str()?);
    }

    let mut secrets = Vec::new();
    for code in codes.split_inclusive(|letter: char| letter.is_ascii_alphabetic()) {
        let letter = code.bytes().last().filter(u8::is_ascii_alphabetic)?;
        let owner: usize = code[..code.len() - 1].parse().ok()?;
        secrets.push(Secret::new(
            columns.get(usize::from(letter.to_ascii_lowercase() - b'a'))?,
            letter.is_ascii_uppercase(),
            owners.get(owner)?.get("person")?.as_str()?.to_owned(),
        ));
    }

    derive_salts(&seed, &mut secrets);
    (!secrets.is_empty()).then_some(secrets)
}

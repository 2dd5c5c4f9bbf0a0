//! Finds, hashes and erases the personal values of an audit log's row (entry).
//!
//! A [`Secret`] describes one such value, with its owner and a random salt. The value is a whole
//! column, or a person's uuid inside a JSON column. The entry's hash covers
//! `sha256(salt || value)`, the commitment, instead of the value. So erasing the value and its salt
//! changes no hash, and guessing does not reveal it. In JSON, a uuid is replaced by a pseudonym
//! made from its commitment.
//!
//! The log's list `erasable` determines the owners. With `{user_id, ip, admin_id, reason}`, the
//! person in `user_id` owns `user_id` and `ip`, and the person in `admin_id` owns the other two.
//! Each uuid column starts a new owner, as does a JSON key such as `new_data.user_id`, or a text or
//! integer column at the start of the list. A row of an audited table can own values too, so that
//! `erase_audit_record()` can erase them.

use super::hash::{Hash, ListHasher, hash_of, sha256};
use crate::pg::claims::uuid;
use crate::pg::rows::jsonb_format::{self, JsonbElement};
use pgrx::Uuid;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap, HashSet};

const PSEUDONYM_PREFIX: &str = "erased ";
const PSEUDONYM_DIGITS: usize = 32;

/// How to decode a column's binary form when looking for people's ids in it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ValueFormat {
    Uuid,
    Text,
    Integer,
    /// JSON, whose text begins after this many bytes: 1 for the version byte of `jsonb`, 0 for
    /// `json`.
    Document(usize),
    Other,
}

/// A hashed column of a log, whether or not it contains personal values.
#[derive(Clone, PartialEq)]
pub struct PersonalColumn {
    pub name: String,
    pub number: i16,
    /// The type name that entries' hashes cover. Types whose values are hashed alike share a name,
    /// such as `text` and `varchar`.
    pub type_name: String,
    pub kind: ValueFormat,
}

impl PersonalColumn {
    /// Checks whether both have the same attribute number, name and hashed type name. That is true
    /// after `integer` was widened to `bigint`, but not after a rename.
    pub fn is_like(&self, other: &PersonalColumn) -> bool {
        (self.number, &self.name, &self.type_name) == (other.number, &other.name, &other.type_name)
    }

    pub fn is_time(&self) -> bool {
        ["timestamp with time zone", "timestamp without time zone"]
            .contains(&self.type_name.as_str())
    }

    pub fn is_id(&self) -> bool {
        matches!(
            self.kind,
            ValueFormat::Uuid | ValueFormat::Integer | ValueFormat::Text
        )
    }

    /// Decodes the binary form of a uuid, integer or text. Returns `None` for NULL and other types.
    pub fn id(&self, value: Option<&[u8]>) -> Option<String> {
        match self.kind {
            ValueFormat::Uuid => Some(uuid::Uuid::from_slice(value?).ok()?.to_string()),
            ValueFormat::Integer => Some(i64::from_be_bytes(value?.try_into().ok()?).to_string()),
            ValueFormat::Text => Some(match str::from_utf8(value?) {
                Ok(text) => text.to_owned(),
                Err(_) => String::from_utf8_lossy(value?).into_owned(),
            }),
            _ => None,
        }
    }
}

/// Returns the owner name that a person's secrets store: a uuid in lower case, or `actor:7` for
/// another id such as 7.
pub fn person(id: &str) -> String {
    uuid(id).map_or_else(|| format!("actor:{id}"), |_| id.to_ascii_lowercase())
}

/// Returns the owner name, such as `record:12`, for the audited row with this primary key.
pub fn record(key: &str) -> String {
    ["record:", key].concat()
}

/// The log columns whose values can be erased from an entry.
#[derive(Default)]
pub struct ErasableColumns {
    /// The list `erasable`. An item such as `new_data.user_id` selects the uuids under the key
    /// `user_id` in the JSON column `new_data`.
    pub personal: Vec<String>,
    /// The log columns with the audited row's primary key, such as `record_id`. Empty unless the
    /// audited table is erasable.
    pub record_keys: Vec<String>,
    /// The log columns that are set to NULL when the audited row is erased, such as `old_data`.
    pub record_values: Vec<String>,
}

/// The binary form of each of an entry's values, ordered by column name. NULL is `None`.
pub type ColumnBytes<'a> = Vec<Option<Cow<'a, [u8]>>>;

/// Stored as exactly 32 hex digits. If other lengths were accepted, a forger could move bytes from
/// a value to its salt without changing `sha256(salt || value)`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Salt(pub [u8; 16]);

impl TryFrom<String> for Salt {
    type Error = hex::FromHexError;

    fn try_from(digits: String) -> Result<Salt, Self::Error> {
        hex::FromHex::from_hex(digits).map(Salt)
    }
}

impl From<Salt> for String {
    fn from(salt: Salt) -> String {
        let digits = uuid::Uuid::from_bytes(salt.0).simple();
        digits.encode_lower(&mut [0; 32]).to_owned()
    }
}

/// A personal value of an entry. It has `person` (its owner) and `salt` until it is erased, and
/// `commitment` instead of them afterwards.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Secret {
    pub column: String,
    /// True if the secret is a uuid inside the column's JSON, and false if it is the whole column.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inside: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub person: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub salt: Option<Salt>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commitment: Option<String>,
}

impl Secret {
    /// Returns a secret without a salt. The caller must add one before hashing the entry.
    pub fn new(column: &str, inside: bool, person: String) -> Secret {
        Secret {
            column: column.to_owned(),
            inside,
            person: Some(person),
            salt: None,
            commitment: None,
        }
    }

    /// Returns the secret as a `jsonb` object.
    pub fn object(&self) -> Vec<u8> {
        fn text(value: &Option<String>) -> Option<JsonbElement<'_>> {
            Some(JsonbElement::Text(value.as_ref()?.as_bytes()))
        }
        let salt = self.salt.map(String::from);
        let values = [
            ("salt", text(&salt)),
            ("column", Some(JsonbElement::Text(self.column.as_bytes()))),
            ("inside", self.inside.then_some(JsonbElement::Bool(true))),
            ("person", text(&self.person)),
            ("commitment", text(&self.commitment)),
        ];
        let present = values
            .iter()
            .filter_map(|(key, value)| Some((key.as_bytes(), (*value)?)));
        jsonb_format::object(&present.collect::<Vec<_>>())
    }

    pub fn is_of(&self, person: &str) -> bool {
        self.person.as_deref() == Some(person)
    }

    /// Returns sha256(salt || value).
    fn commit(&self, value: &[u8]) -> Hash {
        match &self.salt {
            Some(Salt(salt)) => sha256(&[salt, value]),
            None => sha256(&[value]),
        }
    }

    /// Returns the text that replaces the person's uuid in JSON: `erased ` and the first 32 hex
    /// digits of its commitment.
    fn pseudonym(&self) -> String {
        let person = self.person.as_deref().unwrap_or_default();
        let digits = hex::encode(self.commit(person.as_bytes()));
        [PSEUDONYM_PREFIX, &digits[..PSEUDONYM_DIGITS]].concat()
    }
}

/// Returns an entry's secrets, still without salts. A column that belongs to both a person and an
/// audited row gets a secret for each, and the first one's salt is used for hashing.
pub fn secrets(
    columns: &[PersonalColumn],
    values: &ColumnBytes,
    erasable: &ErasableColumns,
) -> Vec<Secret> {
    let mut secrets = personal_secrets(columns, values, &erasable.personal);
    if erasable.record_keys.is_empty() {
        return secrets;
    }

    let all = || columns.iter().zip(values);
    let keys = all().filter(|(column, _)| erasable.record_keys.contains(&column.name));
    for key in keys.filter_map(|(column, value)| column.id(value.as_deref())) {
        let own = all().filter(|(column, value)| {
            value.is_some() && erasable.record_values.contains(&column.name)
        });
        let owner = record(&key);
        for (column, _) in own {
            secrets.push(Secret::new(&column.name, false, owner.clone()));
        }
    }
    secrets
}

fn personal_secrets(
    columns: &[PersonalColumn],
    values: &ColumnBytes,
    erasable: &[String],
) -> Vec<Secret> {
    let mut secrets: Vec<Secret> = Vec::new();
    let mut owner = None;
    // The JSON column from which `owner` was last read. With `{data.buyer, data.seller, data}`, the
    // buyer owns the whole of `data`. The seller does only if `buyer` has no uuid.
    let mut owner_document: Option<&str> = None;
    let mut has_repeated_column = false;

    for (number, item) in erasable.iter().enumerate() {
        let position = |name: &str| columns.iter().position(|column| column.name == name);
        let (index, key) = match (position(item), item.split_once('.')) {
            (Some(index), _) => (index, None),
            (None, Some((name, key))) => match position(name) {
                Some(index) => (index, Some(key)),
                None => continue,
            },
            _ => continue,
        };
        let PersonalColumn { name, kind, .. } = &columns[index];
        let value = values[index].as_deref();

        // Decide whether this column identifies a new owner. Text and integers do so only at the
        // start of the list, because later ones are personal values such as an address.
        match kind {
            ValueFormat::Uuid => owner = columns[index].id(value),
            ValueFormat::Text | ValueFormat::Integer if number == 0 => {
                owner = columns[index].id(value).map(|id| person(&id))
            }
            _ => (),
        }

        let Some(value) = value else {
            continue;
        };
        has_repeated_column |= secrets.iter().any(|secret| secret.column == *name);
        if let ValueFormat::Document(start) = kind {
            let text = String::from_utf8_lossy(&value[*start..]);
            let mut ids: Vec<Uuid> = ids(&text, key).map(|(_, id)| id).collect();
            ids.sort_by_key(|id| *id.as_bytes());
            ids.dedup();
            if key.is_some() {
                if owner_document != Some(name) || owner.is_none() {
                    owner = ids.first().map(Uuid::to_string);
                }
                owner_document = Some(name);
            }
            let inside = ids.iter().map(|id| Secret::new(name, true, id.to_string()));
            secrets.extend(inside);
        }
        if let (None, Some(owner)) = (key, &owner) {
            secrets.push(Secret::new(name, false, owner.clone()));
        }
    }

    if !has_repeated_column {
        return secrets;
    }

    // A column can be listed twice, as by `data.buyer` and `data`. Keep only its first secret for
    // the whole value, and one secret for each uuid inside it.
    let mut seen = HashSet::new();
    secrets.retain(|secret| {
        let person = if secret.inside {
            secret.person.clone()
        } else {
            None
        };
        seen.insert((secret.column.clone(), person))
    });
    secrets
}

/// Returns the hash of the columns' names and types, skipping the indexes in `absent`.
pub fn types(columns: &[PersonalColumn], absent: &[usize]) -> Hash {
    let present = columns
        .iter()
        .enumerate()
        .filter(|(index, _)| !absent.contains(index));
    let parts =
        present.map(|(_, column)| [column.name.as_bytes(), &[0], column.type_name.as_bytes()]);
    hash_of(parts.collect::<Vec<_>>().into_iter())
}

/// Returns the hash of an entry's values. `absent` has the indexes of the columns to skip, because
/// they were added to the log after the entry was written.
pub fn digest(
    columns: &[PersonalColumn],
    values: &ColumnBytes,
    secrets: &[Secret],
    absent: &[usize],
) -> Hash {
    let present = || (0..columns.len()).filter(|index| !absent.contains(index));
    let mut hasher = ListHasher::new(present().count());
    for index in present() {
        let column = &columns[index];
        let mut of_column = secrets.iter().filter(|secret| secret.column == column.name);
        let whole = of_column.find(|secret| !secret.inside);
        let name = column.name.as_bytes();

        // The byte after the column name tells what follows: 0 a value, 1 a commitment, 2 nothing
        // (NULL). An erased value is NULL too, but is hashed by its stored commitment.
        let Some(value) = &values[index] else {
            match whole.and_then(|secret| hex::decode(secret.commitment.as_ref()?).ok()) {
                Some(commitment) => hasher.add([name, &[1], &commitment]),
                None => hasher.add([name, &[2]]),
            }
            continue;
        };

        let value = hide_ids(column, value, secrets);
        match whole {
            Some(secret) if secret.salt.is_some() => {
                hasher.add([name, &[1], &secret.commit(&value)])
            }
            _ => hasher.add([name, &[0], &value]),
        }
    }
    hasher.finish()
}

/// Replaces the owner and salt of `person`'s secrets with commitments. Returns the column values
/// that the caller must write to the entry: JSON with pseudonyms, or `None` for NULL.
pub fn erase(
    columns: &[PersonalColumn],
    values: &ColumnBytes,
    secrets: &mut [Secret],
    person: &str,
) -> BTreeMap<String, Option<String>> {
    let mut values = values.clone();
    let mut changes = BTreeMap::new();

    // A column such as `old_data` can belong to both a person and an audited row. Erasing either
    // sets it to NULL, so the other owner's secret for that column must be erased too.
    let own = secrets
        .iter()
        .filter(|secret| !secret.inside && secret.is_of(person));
    let emptied: Vec<_> = own.map(|secret| secret.column.clone()).collect();

    // Erase the uuids inside JSON first, and then whole columns. The commitment of a whole JSON
    // column is computed over its text with pseudonyms.
    for inside in [true, false] {
        for index in 0..secrets.len() {
            let secret = secrets[index].clone();
            let is_emptied = !inside && secret.salt.is_some() && emptied.contains(&secret.column);
            if secret.inside != inside || !(secret.is_of(person) || is_emptied) {
                continue;
            }

            let column = columns
                .iter()
                .position(|column| column.name == secret.column);
            let value = column
                .and_then(|column| Some((&columns[column], values.get_mut(column)?.as_mut()?)));
            let commitment = value.map(|(column, value)| match column.kind {
                ValueFormat::Document(start) if inside => {
                    *value = hide(start, value, [&secret].into_iter()).into();
                    let text = String::from_utf8_lossy(&value[start..]).into_owned();
                    changes.insert(secret.column.clone(), Some(text));
                    secret.pseudonym()
                }
                _ => {
                    changes.insert(secret.column.clone(), None);
                    hex::encode(secret.commit(&hide_ids(column, value, secrets)))
                }
            });

            secrets[index] = Secret {
                person: None,
                salt: None,
                commitment,
                ..secret
            };
        }
    }
    changes
}

/// Returns a JSON value as it is hashed: each uuid that is a secret is replaced by its pseudonym.
/// Other values are returned unchanged.
fn hide_ids<'a>(column: &PersonalColumn, value: &'a [u8], secrets: &[Secret]) -> Cow<'a, [u8]> {
    let ValueFormat::Document(start) = column.kind else {
        return value.into();
    };
    let mut inside = secrets
        .iter()
        .filter(|secret| secret.inside && secret.salt.is_some() && secret.column == column.name)
        .peekable();
    match inside.peek() {
        Some(_) => hide(start, value, inside).into(),
        None => value.into(),
    }
}

/// Replaces the uuid of each secret by its pseudonym, in time that is linear in the JSON's size.
fn hide<'a>(start: usize, value: &[u8], secrets: impl Iterator<Item = &'a Secret>) -> Vec<u8> {
    let mut pseudonyms = HashMap::<&str, String>::new();
    let mut all_pseudonyms = HashSet::new();
    for secret in secrets {
        let pseudonym = secret.pseudonym();
        all_pseudonyms.insert(pseudonym.clone());
        let person = secret.person.as_deref().unwrap_or_default();
        pseudonyms.entry(person).or_insert(pseudonym);
    }

    // The secrets are not erased yet, so a pseudonym that is already in the JSON is tampering.
    // Replace it with NUL, which no JSON text contains, so that the entry fails verification.
    let text = String::from_utf8_lossy(&value[start..]);
    let forged = text
        .match_indices(PSEUDONYM_PREFIX)
        .filter_map(|(index, _)| {
            let found = text.get(index..index + PSEUDONYM_PREFIX.len() + PSEUDONYM_DIGITS)?;
            all_pseudonyms
                .contains(found)
                .then_some((index, found.len(), "\0"))
        });
    let uuids = ids(&text, None).filter_map(|(index, id)| {
        let id = id.to_string();
        Some((index, id.len(), pseudonyms.get(id.as_str())?.as_str()))
    });
    let mut replacements: Vec<_> = forged.chain(uuids).collect();
    replacements.sort_unstable();

    let mut hidden = value[..start].to_vec();
    let mut rest = 0;
    for (index, length, replacement) in replacements {
        hidden.extend_from_slice(text.as_bytes().get(rest..index).unwrap_or_default());
        hidden.extend_from_slice(replacement.as_bytes());
        rest = index + length;
    }
    hidden.extend_from_slice(&text.as_bytes()[rest..]);
    hidden
}

/// Finds the JSON string values that are uuids, with their byte offsets. With `key`, finds only the
/// values of that key. Ignores object keys, and uuids inside longer strings.
fn ids<'a>(text: &'a str, key: Option<&'a str>) -> impl Iterator<Item = (usize, Uuid)> + 'a {
    text.match_indices('"').filter_map(move |(quote, _)| {
        let id = text.get(quote + 1..quote + 37)?;
        let after = text[quote + 37..].strip_prefix('"')?;
        let before = text[..quote].trim_end();
        let is_value = !after.trim_start().starts_with(':') && !before.ends_with('\\');
        let is_under_key = key.is_none_or(|key| {
            let name = before.strip_suffix(':').map(str::trim_end);
            name.and_then(|name| name.strip_suffix('"')?.strip_suffix(key)?.strip_suffix('"'))
                .is_some()
        });
        if is_value && is_under_key {
            Some((quote + 1, uuid(id)?))
        } else {
            None
        }
    })
}

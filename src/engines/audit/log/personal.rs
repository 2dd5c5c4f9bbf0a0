//! Finds the personal values of an entry. The entry's hash covers a salted commitment in place of each personal value.
//! So erasing the value and its salt changes no hash, and guessing values does not reveal it.
//!
//! A personal value is a whole column, or a person's id inside a document. The list of erasable columns says whose it
//! is: a uuid column names a person, and the columns after it belong to that person. A text or a number names one at the
//! start of the list. A record that can be erased owns values as a person does.

use super::hash::{Hash, ListHasher, hash_of};
use crate::pg::claims::uuid;
use crate::pg::rows::jsonb_format::{self, JsonbElement};
use pgrx::Uuid;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::borrow::Cow;
use std::collections::{BTreeMap, HashSet};

/// The format of a column's bytes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ValueFormat {
    Uuid,
    Text,
    Integer,
    /// A document, whose text begins after this many bytes.
    Document(usize),
    Other,
}

#[derive(Clone, PartialEq)]
pub struct PersonalColumn {
    pub name: String,
    pub number: i16,
    /// The type as it is sealed. Types whose values have the same bytes and meaning share a name.
    pub type_name: String,
    pub kind: ValueFormat,
}

impl PersonalColumn {
    /// Checks whether both are one column of the table, and are sealed alike.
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

    /// Returns the text of a value that can be an id.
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

/// Returns the name under which secrets belong to the person with this id.
pub fn person(id: &str) -> String {
    uuid(id).map_or_else(|| format!("actor:{id}"), |_| id.to_ascii_lowercase())
}

/// Returns the name under which secrets belong to the record with this key.
pub fn record(key: &str) -> String {
    ["record:", key].concat()
}

/// The parts of an entry that can be erased.
#[derive(Default)]
pub struct ErasableColumns {
    /// Columns, and `column.key` for the ids under this key of a document.
    pub personal: Vec<String>,
    /// The columns that name a record, and those that hold its values.
    pub record_keys: Vec<String>,
    pub record_values: Vec<String>,
}

/// The bytes that the send function of each column's type writes. NULL is None.
pub type ColumnBytes<'a> = Vec<Option<Cow<'a, [u8]>>>;

/// Is stored as 32 hex digits. If another length were readable, bytes could move between a salt and its value unnoticed.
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

/// A personal value of an entry. Before it is erased it has a person and a salt, afterwards the commitment alone.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Secret {
    pub column: String,
    /// Set for the person's id inside the column's document, not for the whole column.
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
    /// Returns a secret that has yet to get its salt.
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
        let mut hasher = Sha256::new();
        if let Some(Salt(salt)) = self.salt {
            hasher.update(salt);
        }
        hasher.chain_update(value).finalize().into()
    }

    /// Returns what stands for the person's id in a document.
    fn pseudonym(&self) -> String {
        let person = self.person.as_deref().unwrap_or_default();
        format!(
            "erased {}",
            &hex::encode(self.commit(person.as_bytes()))[..32]
        )
    }
}

/// Finds the erasable values of an entry, without salts. If a column has several secrets as a whole, the first one is hashed.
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
        secrets.extend(own.map(|(column, _)| Secret::new(&column.name, false, record(&key))));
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
    // The document whose keys tell its owner.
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
        // A text or a number names a person only where the list begins with it.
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
    // A column that is listed twice has one secret of a kind.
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

/// Returns the hash of the names and types of the columns, without those at the places `absent`.
pub fn types(columns: &[PersonalColumn], absent: &[usize]) -> Hash {
    let present = columns
        .iter()
        .enumerate()
        .filter(|(index, _)| !absent.contains(index));
    let parts =
        present.map(|(_, column)| [column.name.as_bytes(), &[0], column.type_name.as_bytes()]);
    hash_of(parts.collect::<Vec<_>>().into_iter())
}

/// Returns the hash of an entry's values. `absent` are the places of the columns that the log did not have yet.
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

/// Erases what belongs to `person`. Returns the new text of each column that changes.
pub fn erase(
    columns: &[PersonalColumn],
    values: &ColumnBytes,
    secrets: &mut [Secret],
    person: &str,
) -> BTreeMap<String, Option<String>> {
    let mut values = values.clone();
    let mut changes = BTreeMap::new();
    // A column can belong to a person and to records. All of its secrets go when one of them is erased.
    let own = secrets
        .iter()
        .filter(|secret| !secret.inside && secret.is_of(person));
    let emptied: Vec<_> = own.map(|secret| secret.column.clone()).collect();
    // A commitment to a whole document covers it with pseudonyms in the place of ids, so the ids come first.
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
                    *value = hide(start, value, &secret).into();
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

/// Puts pseudonyms in the place of the ids that are secrets inside the column.
fn hide_ids<'a>(column: &PersonalColumn, value: &'a [u8], secrets: &[Secret]) -> Cow<'a, [u8]> {
    let ValueFormat::Document(start) = column.kind else {
        return value.into();
    };
    secrets
        .iter()
        .filter(|secret| secret.inside && secret.salt.is_some() && secret.column == column.name)
        .fold(value.into(), |value, secret| {
            hide(start, &value, secret).into()
        })
}

fn hide(start: usize, value: &[u8], secret: &Secret) -> Vec<u8> {
    let pseudonym = secret.pseudonym();
    // No erasure wrote a pseudonym that stands there already. No document has a NUL, so the hash then differs.
    let text = String::from_utf8_lossy(&value[start..]).replace(&pseudonym, "\0");
    let mut hidden = value[..start].to_vec();
    let mut rest = 0;
    for (index, _) in ids(&text, None).filter(|(_, id)| secret.is_of(&id.to_string())) {
        hidden.extend_from_slice(&text.as_bytes()[rest..index]);
        hidden.extend_from_slice(pseudonym.as_bytes());
        rest = index + 36;
    }
    hidden.extend_from_slice(&text.as_bytes()[rest..]);
    hidden
}

/// Finds the strings of a document that are uuids, with their places; those under `key` if there is one. The names of
/// keys do not count, nor does an id inside a longer text.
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

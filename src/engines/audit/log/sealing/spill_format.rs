//! Encodes a batch of unsealed items for the temporary file of [`super::unsealed`]. Only the
//! transaction that wrote the file reads it, so the format can change in any release.

use crate::engines::audit::log::personal::{Salt, Secret};
use crate::error;
use pgrx::pg_sys::TransactionId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::rc::Rc;

/// Each item comes with the subtransaction that added it.
pub fn encode<T: Serialize>(batch: &[(TransactionId, Rc<T>)]) -> Vec<u8> {
    let items: Vec<(u32, &T)> = batch
        .iter()
        .map(|(by, item)| (by.into_inner(), &**item))
        .collect();
    postcard::to_vec(&items).unwrap_or_else(|_| unreachable!("each list has a known length"))
}

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Vec<(TransactionId, Rc<T>)> {
    let Ok(items) = postcard::from_bytes::<Vec<(u32, T)>>(bytes) else {
        error::raise(error::audit::unreadable_spool());
    };
    items
        .into_iter()
        .map(|(by, item)| (TransactionId::from_inner(by), Rc::new(item)))
        .collect()
}

/// Writes secrets as tuples. The `Serialize` of [`Secret`] is that of the stored JSON, which omits
/// empty fields, and a binary format could not tell which ones are missing.
pub fn write_secrets<S: Serializer>(secrets: &[Secret], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(secrets.iter().map(|secret| {
        let Secret {
            column,
            inside,
            person,
            salt,
            commitment,
        } = secret;
        (column, inside, person, salt.map(|salt| salt.0), commitment)
    }))
}

pub fn read_secrets<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Secret>, D::Error> {
    let tuples = Vec::<(_, _, _, Option<_>, _)>::deserialize(deserializer)?;
    let secrets = tuples
        .into_iter()
        .map(|(column, inside, person, salt, commitment)| Secret {
            column,
            inside,
            person,
            salt: salt.map(Salt),
            commitment,
        });
    Ok(secrets.collect())
}

//! Writes the line of an export for one seal, which is an audit entry's hash record. An export has
//! such a line for each entry, so it is written directly, without a JSON tree.

use crate::engines::audit::log::removal::pack::ChainLink;
use crate::engines::audit::log::{Log, stored_secrets};
use crate::pg::query::Record;
use serde::Serialize;

/// The columns of `statements::EXPORT` that follow those of the [`ChainLink`].
const SEAL_ENTRY: usize = 5;
const PERSONAL: usize = 6;
const ERASURE: usize = 7;
/// NULL if the log no longer has the entry.
const LOG_KEY: usize = 8;
const FIRST_VALUE: usize = 9;

/// Holds the JSON that is the same in all lines of one hash chain.
pub struct SealWriter {
    start: Vec<u8>,
    /// For each column of the log, its quoted name and a colon.
    keys: Vec<Vec<u8>>,
}

impl SealWriter {
    pub fn new(log: &Log, chain: &str) -> SealWriter {
        let mut start = Vec::new();
        field(&mut start, r#"{"chain":"#, &chain);

        let mut keys = Vec::new();
        for column in &log.columns {
            let mut key = Vec::new();
            field(&mut key, "", &column.name);
            key.push(b':');
            keys.push(key);
        }
        SealWriter { start, keys }
    }

    /// `row` is the seal's result row, or `None` if the seal is packed into another's row.
    pub fn line(&self, seal: &ChainLink, row: Option<&Record>) -> String {
        let text = |column| row.and_then(|row| row.get::<String>(column));
        let mut line = Vec::with_capacity(2048);

        line.extend(&self.start);
        field(&mut line, r#","sequence":"#, &seal.sequence);
        field(&mut line, r#","written_at":"#, &seal.written_at);
        hex_field(&mut line, br#","digest":"#, &seal.digest);
        hex_field(&mut line, br#","hash":"#, &seal.hash);
        field(&mut line, r#","entry":"#, &text(SEAL_ENTRY));

        line.extend(br#","values":"#);
        match row.filter(|row| row.bytes(LOG_KEY).is_some()) {
            Some(row) => self.write_values(&mut line, row),
            None => line.extend(b"null"),
        }

        let personal = text(PERSONAL).and_then(|text| stored_secrets::exported(&text));
        field(&mut line, r#","personal":"#, &personal);
        field(&mut line, r#","order":"#, &text(ERASURE));
        line.push(b'}');
        String::from_utf8(line).expect("JSON is UTF-8")
    }

    /// Writes an object with the entry's values that are not NULL.
    fn write_values(&self, line: &mut Vec<u8>, row: &Record) {
        line.push(b'{');
        let start = line.len();
        for (column, key) in (FIRST_VALUE..).zip(&self.keys) {
            if let Some(value) = row.bytes(column) {
                if line.len() > start {
                    line.push(b',');
                }
                hex_field(line, key, value);
            }
        }
        line.push(b'}');
    }
}

fn field(line: &mut Vec<u8>, key: &str, value: &impl Serialize) {
    line.extend(key.as_bytes());
    serde_json::to_writer(line, value).expect("a vector accepts all bytes");
}

fn hex_field(line: &mut Vec<u8>, key: &[u8], bytes: &[u8]) {
    line.extend(key);
    line.push(b'"');
    let start = line.len();
    line.resize(start + 2 * bytes.len(), 0);
    hex::encode_to_slice(bytes, &mut line[start..]).expect("two digits for each byte");
    line.push(b'"');
}

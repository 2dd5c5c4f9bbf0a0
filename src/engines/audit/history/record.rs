//! Finds the entries about one row of a recorded table.

use super::key::RowKey;
use super::reader::{Change, Reader};
use crate::pg::context::preferring_indexes;
use crate::pg::rows::jsonb_text::JsonbText;
use crate::pg::rows::record::Record as Row;
use crate::pg::transaction::rewrite;
use pgrx::datum::DatumWithOid;
use serde_json::{Map, Value};
use std::rc::Rc;

pub struct Record {
    pub reader: Rc<Reader>,
    pub key: RowKey,
}

impl Record {
    pub fn new(reader: Rc<Reader>, key: &str) -> Record {
        Record {
            key: reader.key.read(key),
            reader,
        }
    }

    /// Returns the changes that the current user may read, and each TRUNCATE of the table, in no order.
    pub fn changes(&self) -> Vec<Change> {
        let changes = self.read();
        // A log that was rewritten after the snapshot looks empty, so only an empty result is in doubt.
        match changes.is_empty() {
            true => rewrite::reading(&[self.reader.log.table], || self.read()),
            false => changes,
        }
    }

    fn read(&self) -> Vec<Change> {
        let reader = &self.reader;
        let part = |names: &Vec<String>| {
            let key = Map::from_iter(names.iter().cloned().zip(self.key.values.clone()));
            DatumWithOid::from(JsonbText(Value::Object(key).to_string()))
        };
        let ids = DatumWithOid::from(self.key.ids.clone());
        let arguments = Vec::from_iter([ids].into_iter().chain(reader.key_names.iter().map(part)));
        let (mut changes, mut has_unkeyed) = (Vec::new(), false);
        let mut add = |row: &Row| changes.extend(reader.change(row));
        let read = || {
            reader.keyed.read(&arguments, &mut add);
            reader.any_unkeyed.read(&[], |_| has_unkeyed = true);
            if has_unkeyed {
                reader
                    .has_unkeyed
                    .read(&arguments, |row| has_unkeyed = row.required(1));
            }
            if has_unkeyed {
                reader.unkeyed.read(&arguments, &mut add);
            }
        };
        // A log of few rows can hold huge bulk entries, which the planner does not expect a scan to read.
        preferring_indexes(read);
        changes
    }
}

//! The id of a person: a uuid, an integer or a text.

use crate::pg::catalog::columns;
use crate::pg::query::Record;
use crate::pg::rows::array;
use crate::pg::rows::row::{StoredColumn, TriggerTuple};
use crate::pg::{catalog, claims};
use pgrx::datum::{DatumWithOid, Uuid};
use pgrx::prelude::*;
use serde_json::Value;

/// The most bytes that the allocator adds to a text id.
const ALLOCATION_OVERHEAD: usize = 32;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum PersonId {
    Uuid(Uuid),
    Integer(i64),
    /// The id's bytes in the database's encoding, which need not be UTF-8.
    Text(Box<[u8]>),
}

/// The type in which a benchmark stores ids. All integers are stored as `bigint`, so that the
/// application can widen its key from `integer` without a change to the benchmark's tables.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum IdType {
    Uuid,
    Integer,
    Text,
}

impl IdType {
    pub fn of(type_oid: pg_sys::Oid) -> Option<IdType> {
        match catalog::base_type(type_oid) {
            pg_sys::UUIDOID => Some(IdType::Uuid),
            pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => Some(IdType::Integer),
            pg_sys::TEXTOID | pg_sys::VARCHAROID => Some(IdType::Text),
            _ => None,
        }
    }

    pub fn oid(self) -> pg_sys::Oid {
        match self {
            IdType::Uuid => pg_sys::UUIDOID,
            IdType::Integer => pg_sys::INT8OID,
            IdType::Text => pg_sys::TEXTOID,
        }
    }

    pub fn name(self) -> String {
        catalog::type_name(self.oid(), -1)
    }

    /// Reads an id from the first column of a query's row. Returns `None` for NULL.
    pub fn read(self, row: &Record) -> Option<PersonId> {
        match self {
            IdType::Uuid => row.get(1).map(PersonId::Uuid),
            IdType::Integer => row.integer(1).map(PersonId::Integer),
            IdType::Text => Some(PersonId::Text(row.bytes(1)?.into())),
        }
    }

    /// Reads an id from a column of a trigger's OLD or NEW row. Returns `None` for NULL.
    pub fn read_stored(self, row: &TriggerTuple, column: StoredColumn) -> Option<PersonId> {
        match self {
            IdType::Uuid => row.get(column).map(PersonId::Uuid),
            IdType::Integer => row.text(column)?.parse().ok().map(PersonId::Integer),
            IdType::Text => Some(PersonId::Text(row.bytes(column)?.into())),
        }
    }

    /// Returns the claim `sub` of `request.jwt.claims`, if it is a valid id of this type.
    pub fn caller(self) -> Option<PersonId> {
        let claim = match claims::claims()?.remove("sub")? {
            Value::String(text) => text,
            Value::Number(number) => number.to_string(),
            _ => return None,
        };
        self.parse(&claim)
    }

    pub fn parse(self, text: &str) -> Option<PersonId> {
        match self {
            IdType::Uuid => claims::uuid(text).map(PersonId::Uuid),
            IdType::Integer => text.parse().ok().map(PersonId::Integer),
            IdType::Text => Some(PersonId::Text(text.as_bytes().into())),
        }
    }

    /// Converts an id to a query argument. `None` becomes NULL.
    pub fn one(self, person: Option<&PersonId>) -> DatumWithOid<'static> {
        match self {
            IdType::Uuid => person.and_then(PersonId::uuid).into(),
            IdType::Integer => person.and_then(PersonId::integer).into(),
            IdType::Text => person.and_then(PersonId::text).into(),
        }
    }

    /// Converts ids to a query argument, such as a `uuid[]`. `None` becomes a NULL array.
    pub fn array<'a>(
        self,
        people: Option<impl IntoIterator<Item = &'a PersonId>>,
    ) -> DatumWithOid<'static> {
        match (self, people.map(IntoIterator::into_iter)) {
            (IdType::Uuid, Some(all)) => array::of(all.map(PersonId::uuid)),
            (IdType::Integer, Some(all)) => array::of(all.map(PersonId::integer)),
            (IdType::Text, Some(all)) => array::of(all.map(PersonId::text)),
            (IdType::Uuid, None) => DatumWithOid::null::<Vec<Uuid>>(),
            (IdType::Integer, None) => DatumWithOid::null::<Vec<i64>>(),
            (IdType::Text, None) => DatumWithOid::null::<Vec<StoredText>>(),
        }
    }
}

/// The type of an application's column with ids, for comparing that column with a list. PostgreSQL
/// hashes the list of `= ANY` only if both types are equal. It would compare each row's `integer`
/// with every element of a `bigint[]`.
#[derive(Clone, Copy)]
pub struct IdColumn {
    id_type: IdType,
    base_type: pg_sys::Oid,
}

impl IdColumn {
    /// Returns `None` if the relation has no such column, or if it cannot store ids.
    pub fn named(relation: pg_sys::Oid, column: &str) -> Option<IdColumn> {
        let base_type = catalog::base_type(columns::named(relation, column)?.type_oid);
        let id_type = IdType::of(base_type)?;
        Some(IdColumn { id_type, base_type })
    }

    pub fn type_name(self) -> String {
        catalog::type_name(self.base_type, -1)
    }

    /// Returns the array type to which a list must be cast, after removing the ids that do not fit.
    pub fn list_type(self) -> String {
        self.type_name() + "[]"
    }

    /// Another table's `bigint` column can contain a number that is too large for this one.
    pub fn fits(self, person: &PersonId) -> bool {
        match (person, self.base_type) {
            (PersonId::Integer(id), pg_sys::INT2OID) => i16::try_from(*id).is_ok(),
            (PersonId::Integer(id), pg_sys::INT4OID) => i32::try_from(*id).is_ok(),
            _ => person.id_type() == self.id_type,
        }
    }

    /// Converts the texts that are valid ids of this column to a query argument. A key in an audit
    /// log may have an earlier type, or be a pseudonym. `None` becomes a NULL array.
    pub fn list_of_texts(self, texts: Option<&Vec<String>>) -> DatumWithOid<'static> {
        let parse = |texts: &Vec<String>| -> Vec<PersonId> {
            let ids = texts.iter().filter_map(|text| self.id_type.parse(text));
            ids.filter(|id| self.fits(id)).collect()
        };
        self.id_type.array(texts.map(parse).as_ref())
    }
}

impl PersonId {
    pub fn id_type(&self) -> IdType {
        match self {
            PersonId::Uuid(_) => IdType::Uuid,
            PersonId::Integer(_) => IdType::Integer,
            PersonId::Text(_) => IdType::Text,
        }
    }

    /// Returns the memory that a copy of the id needs in addition to `size_of::<PersonId>()`.
    pub fn heap_bytes(&self) -> usize {
        match self {
            PersonId::Text(id) => id.len() + ALLOCATION_OVERHEAD,
            PersonId::Uuid(_) | PersonId::Integer(_) => 0,
        }
    }

    /// Gives the result of `Ord::cmp`, but compares two uuids as 128-bit numbers, which is faster.
    pub fn order(&self, other: &PersonId) -> std::cmp::Ordering {
        let number = |id: &Uuid| u128::from_be_bytes(*id.as_bytes());
        match (self, other) {
            (PersonId::Uuid(one), PersonId::Uuid(other)) => number(one).cmp(&number(other)),
            _ => self.cmp(other),
        }
    }

    fn uuid(&self) -> Option<Uuid> {
        match self {
            PersonId::Uuid(id) => Some(*id),
            _ => None,
        }
    }

    fn integer(&self) -> Option<i64> {
        match self {
            PersonId::Integer(id) => Some(*id),
            _ => None,
        }
    }

    fn text(&self) -> Option<StoredText> {
        match self {
            PersonId::Text(id) => Some(StoredText(id.to_vec())),
            _ => None,
        }
    }
}

/// A `text` argument in the database's encoding. Unlike a `String`, it need not be UTF-8.
struct StoredText(Vec<u8>);

impl IntoDatum for StoredText {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        self.0.into_datum()
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::TEXTOID
    }
}

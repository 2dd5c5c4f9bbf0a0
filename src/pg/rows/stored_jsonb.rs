//! A `jsonb` that passes from a query to a function's result without being printed and parsed.

use super::jsonb_extent::JsonbExtent;
use super::jsonb_format::{self, JsonbElement};
use super::jsonb_text::JsonbText;
use crate::pg::sql_type::sql_type;
use pgrx::callconv::{BoxRet, FcInfo};
use pgrx::datum::Datum;
use pgrx::pgrx_sql_entity_graph::metadata::*;
use pgrx::{IntoDatum, pg_sys, varlena};

/// The stored bytes of a `jsonb`, without the varlena header.
#[derive(Clone)]
pub struct StoredJsonb(pub(super) Vec<u8>);

impl StoredJsonb {
    pub fn size(&self) -> usize {
        self.0.len()
    }

    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    pub fn has_members(&self) -> bool {
        jsonb_format::member_count(&self.0) > 0
    }

    /// Measures each value of an object, in the order of its keys.
    pub fn member_extents(&self) -> impl Iterator<Item = JsonbExtent> {
        let members = jsonb_format::members(&self.0).into_iter();
        let named = members.filter(|(key, _)| !key.is_empty());
        named.map(|(_, value)| JsonbExtent::of(value))
    }

    /// Returns the sorted keys whose values differ between two objects, or that only one of them
    /// has.
    pub fn differing_keys(objects: &[Option<StoredJsonb>; 2]) -> Vec<String> {
        let members = objects
            .iter()
            .flatten()
            .flat_map(|object| jsonb_format::members(&object.0));
        let mut members: Vec<_> = members.collect();
        members.sort_unstable_by_key(|(key, _)| *key);
        let keys = members.chunk_by(|one, other| one.0 == other.0);
        let differing = keys.filter(|same_key| !matches!(same_key, [one, other] if one == other));
        differing
            .map(|same_key| String::from_utf8_lossy(same_key[0].0).into_owned())
            .collect()
    }

    /// Removes the members of an object that are null and have one of these keys.
    pub fn without_nulls(self, keys: &[String]) -> StoredJsonb {
        if keys.is_empty() {
            return self;
        }
        let mut members = jsonb_format::members(&self.0);
        members.retain(|(key, value)| {
            *value != JsonbElement::Null || keys.iter().all(|other| other.as_bytes() != *key)
        });
        StoredJsonb(jsonb_format::object(&members))
    }

    /// Removes the member of an object whose key is empty.
    pub fn without_empty_key(self) -> StoredJsonb {
        if !jsonb_format::has_empty_key(&self.0) {
            return self;
        }
        let members = jsonb_format::members(&self.0);
        StoredJsonb(jsonb_format::object(members.get(1..).unwrap_or_default()))
    }

    /// Replaces the values of an object by those that `other` has under the same keys.
    pub fn with_values_of(&self, other: &StoredJsonb) -> StoredJsonb {
        let mut members = jsonb_format::members(&self.0);
        for (key, value) in jsonb_format::members(&other.0) {
            let order = |(own, _): &(&[u8], _)| (own.len(), *own).cmp(&(key.len(), key));
            if let Ok(index) = members.binary_search_by(order) {
                members[index].1 = value;
            }
        }
        StoredJsonb(jsonb_format::object(&members))
    }

    pub fn parse(text: JsonbText) -> Option<StoredJsonb> {
        // SAFETY: the datum of a `JsonbText` is a jsonb.
        Some(unsafe { StoredJsonb::copy(text.into_datum()?) })
    }

    /// # Safety
    /// The value is a `jsonb`.
    pub(in crate::pg) unsafe fn copy(value: pg_sys::Datum) -> StoredJsonb {
        // SAFETY: a jsonb has a variable length.
        unsafe {
            let plain = pg_sys::pg_detoast_datum_packed(value.cast_mut_ptr());
            StoredJsonb(varlena::varlena_to_byte_slice(plain).to_vec())
        }
    }
}

impl IntoDatum for StoredJsonb {
    fn into_datum(self) -> Option<pg_sys::Datum> {
        self.0.into_datum()
    }

    fn type_oid() -> pg_sys::Oid {
        pg_sys::JSONBOID
    }
}

// SAFETY: the datum has the bytes of a jsonb, as the function's declaration says.
unsafe impl BoxRet for StoredJsonb {
    unsafe fn box_into<'fcx>(self, call: &mut FcInfo<'fcx>) -> Datum<'fcx> {
        // SAFETY: the bytes get a varlena header, as for a bytea, which makes them a jsonb again.
        unsafe { self.0.box_into(call) }
    }
}

// SAFETY: `box_into` returns a jsonb, which is the SQL type declared here.
unsafe impl SqlTranslatable for StoredJsonb {
    sql_type!(StoredJsonb, "jsonb");
}

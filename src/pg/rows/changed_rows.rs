//! Reads the rows that a statement changed from its transition tables, compares their values and
//! converts them to `jsonb`.

use crate::pg::rows::jsonb_format::{self, JsonbElement};
use crate::pg::rows::row::{StoredColumn, is_same};
use crate::pg::rows::sent_rows::integer;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::rows::transition_tables::{read_values, start_reading};
use crate::pg::rows::varlena_bytes;
use crate::pg::unguarded;
use crate::pg::unwinding::holders::LeftToAbort;
use pgrx::PgMemoryContexts;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Datum;
use pgrx::prelude::*;
use std::ffi::CStr;
use std::ptr::null_mut;

#[derive(Clone, Copy, PartialEq)]
pub enum RowSide {
    Old,
    New,
}

/// One row, before and after its change. The methods' argument `place` is an index into `columns`.
pub struct ChangedRow<'a> {
    columns: &'a [StoredColumn],
    /// The slots of the old and the new row. The first is NULL for an INSERT, the second for a
    /// DELETE.
    slots: [*mut pg_sys::TupleTableSlot; 2],
}

/// Passes each row to `work`. `columns` are those of the trigger's table as it is now. What `work`
/// gets from a row lives until it returns. Both transition tables of an UPDATE have the rows in the
/// same order.
pub fn each_changed_row(
    trigger: &PgTrigger,
    columns: &[StoredColumn],
    mut work: impl FnMut(&ChangedRow),
) {
    let data = trigger.trigger_data();
    // SAFETY: a transition table holds rows of the trigger's relation, which is open. Other readers
    // have pointers of their own, and may select them in `work`. After an ERROR, the abort releases
    // the slots and restores the memory context.
    unsafe {
        let readers = [data.tg_oldtable, data.tg_newtable].map(|rows| {
            rows.as_ref()?;
            let (pointer, slot) = start_reading(trigger, rows);
            Some((rows, pointer, slot))
        });
        let slots = readers.map(|reader| reader.map_or(null_mut(), |(_, _, slot)| slot));
        let counts = readers
            .iter()
            .flatten()
            .map(|(rows, ..)| unguarded::tuplestore_tuple_count(*rows));
        let count = counts.min().unwrap_or(0);

        // Several rows get a memory context that is reset after each. A single row uses the
        // trigger's.
        let mut of_row = LeftToAbort::new(
            (count > 1).then(|| PgMemoryContexts::new("community_core changed row")),
        );
        for _ in 0..count {
            pgrx::check_for_interrupts();
            for &(rows, pointer, slot) in readers.iter().flatten() {
                pg_sys::tuplestore_select_read_pointer(rows, pointer);
                pg_sys::tuplestore_gettupleslot(rows, true, false, slot);
                read_values(slot);
            }
            let caller = pg_sys::CurrentMemoryContext;
            pg_sys::MemoryContextSwitchTo(of_row.as_ref().map_or(caller, PgMemoryContexts::value));
            work(&ChangedRow { columns, slots });
            pg_sys::MemoryContextSwitchTo(caller);
            of_row.iter_mut().for_each(|memory| memory.reset());
        }

        for &(_, _, slot) in readers.iter().flatten() {
            pg_sys::ExecDropSingleTupleTableSlot(slot);
        }
    }
}

impl ChangedRow<'_> {
    fn value(&self, side: RowSide, place: usize) -> Option<Datum> {
        let index = self.columns[place].number as usize - 1;
        // SAFETY: all values of the slot are read, and the column is one of its table's.
        unsafe {
            let slot = self.slots[side as usize].as_ref()?;
            (!*slot.tts_isnull.add(index)).then(|| *slot.tts_values.add(index))
        }
    }

    pub fn argument(&self, side: RowSide, place: usize) -> DatumWithOid<'_> {
        // SAFETY: the value has its column's type, and lives as long as the row.
        unsafe { DatumWithOid::new(self.value(side, place), self.columns[place].type_oid) }
    }

    /// Returns a NULL of the column's type.
    pub fn null(&self, place: usize) -> DatumWithOid<'_> {
        DatumWithOid::null_oid(self.columns[place].type_oid)
    }

    /// Returns a value that `to_jsonb` converts to a string, such as a text or an enum's label.
    pub fn text(&self, side: RowSide, place: usize) -> Option<String> {
        // SAFETY: the value has its column's type, and its text is copied at once.
        match unsafe { json_value(self.value(side, place), self.columns[place].type_oid) } {
            JsonbElement::Text(text) => Some(String::from_utf8_lossy(text).into_owned()),
            _ => None,
        }
    }

    /// Returns the uncompressed size of a variable-length value in bytes, without detoasting it.
    /// Returns `None` for NULL and for fixed-length types.
    pub fn size(&self, side: RowSide, place: usize) -> Option<usize> {
        let value = self
            .value(side, place)
            .filter(|_| self.columns[place].length == -1)?;
        // SAFETY: the value has a variable length.
        Some(unsafe { pg_sys::toast_raw_datum_size(value) })
    }

    /// Checks whether an UPDATE changed the bytes of a value. An unchanged TOAST pointer is not
    /// followed.
    pub fn is_changed(&self, place: usize) -> bool {
        let (column, old, new) = (
            self.columns[place],
            self.value(RowSide::Old, place),
            self.value(RowSide::New, place),
        );
        if let (Some(old), Some(new), -1) = (old, new, column.length) {
            // SAFETY: the header of a value of variable length has the size in which it is stored,
            // also of a TOAST pointer.
            let [old, new] = [old, new].map(|value| unsafe {
                let start = value.cast_mut_ptr::<pg_sys::varlena>();
                std::slice::from_raw_parts(start.cast::<u8>(), varlena_bytes::stored_size(start))
            });
            if old == new || self.size(RowSide::Old, place) != self.size(RowSide::New, place) {
                return old != new;
            }
        }
        !is_same(column, old, new)
    }

    /// Returns the columns at the indexes `places` as a `jsonb` object, as `to_jsonb` would, both
    /// as an argument and in its stored form. `places` must be in the order of `jsonb` keys.
    /// `replace` can override a value. The object's empty key lists the columns that have JSON's
    /// null with `null`, and the columns `unlogged` with `true`, if there are any.
    pub fn image(
        &self,
        side: RowSide,
        places: &[usize],
        unlogged: &[usize],
        replace: impl Fn(usize) -> Option<StoredJsonb>,
    ) -> (DatumWithOid<'_>, StoredJsonb) {
        // SAFETY: names and values lie in the table's description, the row or the current memory
        // context, and so outlive the call that copies them into the result. `jsonb_format::object`
        // returns a valid jsonb.
        unsafe {
            let descriptor = (*self.slots[side as usize]).tts_tupleDescriptor;
            let name_of = |column: StoredColumn| {
                let index = i32::from(column.number) - 1;
                if !(0..(*descriptor).natts).contains(&index) {
                    return None;
                }
                // `PgTupleDesc::get` returns a copy, whose name would not outlive this call.
                let attribute = pg_sys::TupleDescAttr!(descriptor, index).get();
                Some(CStr::from_ptr((&raw const (*attribute).attname).cast()).to_bytes())
            };

            let mut members = Vec::with_capacity(places.len());
            let mut marks = Vec::new();
            for &place in places {
                let column = self.columns[place];
                let Some(name) = name_of(column) else {
                    continue;
                };
                let value = match replace(place).and_then(IntoDatum::into_datum) {
                    Some(other) => json_value(Some(other), pg_sys::JSONBOID),
                    None => json_value(self.value(side, place), column.type_oid),
                };
                if matches!(value, JsonbElement::Null) && self.value(side, place).is_some() {
                    marks.push((name, value));
                }
                members.push((name, value));
            }

            for &place in unlogged {
                if let Some(name) = name_of(self.columns[place]) {
                    marks.push((name, JsonbElement::Bool(true)));
                }
            }

            let mark;
            if !marks.is_empty() {
                marks.sort_unstable_by_key(|(name, _)| (name.len(), *name));
                mark = jsonb_format::object(&marks);
                members.insert(0, (b"", JsonbElement::Container(&mark)));
            }

            let image = jsonb_format::object(&members);
            (
                DatumWithOid::new(varlena_bytes::datum(&image), pg_sys::JSONBOID),
                StoredJsonb(image),
            )
        }
    }
}

/// Converts a value as `to_jsonb` does. That function prints and parses each value, which the usual
/// types can skip.
///
/// # Safety
/// The value has this type. The result points into it, or into the current memory context.
pub(super) unsafe fn json_value<'a>(
    value: Option<Datum>,
    type_oid: pg_sys::Oid,
) -> JsonbElement<'a> {
    let Some(value) = value else {
        return JsonbElement::Null;
    };
    // SAFETY: each arm reads the value as its type stores it. `to_jsonb` takes that type from the
    // call's expression.
    unsafe {
        let number = |number: pg_sys::Numeric| {
            JsonbElement::Number(std::slice::from_raw_parts(
                number.cast(),
                varlena_bytes::stored_size(number.cast()),
            ))
        };
        if type_oid == pg_sys::NUMERICOID {
            let plain = pg_sys::pg_detoast_datum(value.cast_mut_ptr()).cast();
            if !pg_sys::numeric_is_nan(plain) && !pg_sys::numeric_is_inf(plain) {
                return number(plain);
            }
        }

        match type_oid {
            pg_sys::BOOLOID => JsonbElement::Bool(value.value() != 0),
            pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => {
                number(pg_sys::int64_to_numeric(integer(value, type_oid)))
            }
            pg_sys::TEXTOID | pg_sys::VARCHAROID => JsonbElement::Text(varlena_bytes::of(value)),
            pg_sys::DATEOID | pg_sys::TIMESTAMPOID | pg_sys::TIMESTAMPTZOID => {
                let text = pg_sys::JsonEncodeDateTime(null_mut(), value, type_oid, null_mut());
                JsonbElement::Text(CStr::from_ptr(text).to_bytes())
            }
            pg_sys::UUIDOID => {
                let text = pg_sys::palloc0(36).cast::<[u8; 36]>();
                uuid::Uuid::from_bytes(*value.cast_mut_ptr())
                    .hyphenated()
                    .encode_lower(&mut *text);
                JsonbElement::Text(&*text)
            }
            pg_sys::JSONBOID => jsonb_format::as_child(varlena_bytes::of(value)),
            _ => {
                let mut argument = pg_sys::Param {
                    paramtype: type_oid,
                    ..Default::default()
                };
                argument.xpr.type_ = pg_sys::NodeTag::T_Param;
                let mut call = pg_sys::FuncExpr {
                    args: pg_sys::lappend(null_mut(), (&raw mut argument).cast()),
                    ..Default::default()
                };
                call.xpr.type_ = pg_sys::NodeTag::T_FuncExpr;

                let mut function = pg_sys::FmgrInfo::default();
                pg_sys::fmgr_info(pg_sys::F_TO_JSONB.into(), &mut function);
                function.fn_expr = (&raw mut call).cast();
                let converted = pg_sys::FunctionCall1Coll(&mut function, pg_sys::InvalidOid, value);
                jsonb_format::as_child(varlena_bytes::of(converted))
            }
        }
    }
}

//! Builds an array for a statement in one call. pgrx calls PostgreSQL once for each element of a
//! `Vec`.

use pgrx::datum::DatumWithOid;
use pgrx::{IntoDatum, pg_sys};

/// Returns an argument with these elements, in the current memory context.
pub fn of<T: IntoDatum>(elements: impl Iterator<Item = T>) -> DatumWithOid<'static> {
    let (mut values, mut nulls): (Vec<_>, Vec<_>) = elements
        .map(IntoDatum::into_datum)
        .map(|value| (value.unwrap_or(pg_sys::Datum::null()), value.is_none()))
        .unzip();
    // Saturating is safe: PostgreSQL rejects `i32::MAX` elements before it reads any.
    let mut count = i32::try_from(values.len()).unwrap_or(i32::MAX);
    let (element, mut length, mut by_value, mut alignment) = (T::type_oid(), 0, false, 0);

    // SAFETY: both lists have `count` entries of the element's type, which construct_md_array
    // copies.
    unsafe {
        pg_sys::get_typlenbyvalalign(element, &mut length, &mut by_value, &mut alignment);
        let array = pg_sys::construct_md_array(
            values.as_mut_ptr(),
            nulls.as_mut_ptr(),
            1,
            &mut count,
            &mut 1,
            element,
            length.into(),
            by_value,
            alignment,
        );
        DatumWithOid::new(pg_sys::Datum::from(array), pg_sys::get_array_type(element))
    }
}

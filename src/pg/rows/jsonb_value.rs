//! Builds a `jsonb` of flat objects, which costs less than to print and parse them.

use pgrx::pg_sys::JsonbIteratorToken::{
    Type as Token, WJB_BEGIN_ARRAY, WJB_BEGIN_OBJECT, WJB_END_ARRAY, WJB_END_OBJECT, WJB_KEY,
    WJB_VALUE,
};
use pgrx::pg_sys::{self, JsonbValue, jbvType};
use std::ptr::null_mut;

#[derive(Clone, Copy)]
pub enum Scalar<'a> {
    Text(&'a str),
    True,
}

/// The keys of an object with their values.
pub type Object<'a> = Vec<(&'static str, Scalar<'a>)>;

/// Returns an array of the objects, in the current memory context.
pub(in crate::pg) fn array(objects: &[Object]) -> pg_sys::Datum {
    let mut state = null_mut();
    let mut push = |token: Token, scalar: Option<Scalar>| {
        let mut value = scalar.map(value);
        let value = value.as_mut().map_or(null_mut(), std::ptr::from_mut);
        // SAFETY: the tokens below are those of an array of objects. PostgreSQL copies the value, but not its text, which
        // outlives this function.
        unsafe { pg_sys::pushJsonbValue(&mut state, token, value) }
    };
    push(WJB_BEGIN_ARRAY, None);
    for object in objects {
        push(WJB_BEGIN_OBJECT, None);
        for (key, value) in object {
            push(WJB_KEY, Some(Scalar::Text(key)));
            push(WJB_VALUE, Some(*value));
        }
        push(WJB_END_OBJECT, None);
    }
    let whole = push(WJB_END_ARRAY, None);
    // SAFETY: the last token has completed the value.
    unsafe { pg_sys::JsonbValueToJsonb(whole) }.into()
}

fn value(scalar: Scalar) -> JsonbValue {
    let mut value = JsonbValue::default();
    match scalar {
        Scalar::Text(text) => {
            value.type_ = jbvType::jbvString;
            value.val.string.len = text.len() as i32;
            value.val.string.val = text.as_ptr().cast_mut().cast();
        }
        Scalar::True => {
            value.type_ = jbvType::jbvBool;
            value.val.boolean = true;
        }
    }
    value
}

//! Builds a `jsonb` from a small document, which costs less than to print and parse it.

use pgrx::pg_sys::JsonbIteratorToken::{
    Type as Token, WJB_BEGIN_ARRAY, WJB_BEGIN_OBJECT, WJB_END_ARRAY, WJB_END_OBJECT, WJB_KEY,
    WJB_VALUE,
};
use pgrx::pg_sys::{self, JsonbValue, jbvType};
use serde_json::Value;
use std::ptr::null_mut;

/// Returns an array of objects as a `jsonb` in the current memory context, if all their values are texts or booleans.
pub(super) fn of_objects(document: &Value) -> Option<pg_sys::Datum> {
    let mut state = null_mut();
    let mut push = |token: Token, mut value: Option<JsonbValue>| {
        let value = value.as_mut().map_or(null_mut(), std::ptr::from_mut);
        // SAFETY: the tokens below are those of an array of objects. PostgreSQL copies the value, but not its text, which
        // lies in `document`.
        unsafe { pg_sys::pushJsonbValue(&mut state, token, value) }
    };
    push(WJB_BEGIN_ARRAY, None);
    for object in document.as_array()? {
        push(WJB_BEGIN_OBJECT, None);
        for (key, value) in object.as_object()? {
            push(WJB_KEY, Some(text(key)));
            push(WJB_VALUE, Some(scalar(value)?));
        }
        push(WJB_END_OBJECT, None);
    }
    let whole = push(WJB_END_ARRAY, None);
    // SAFETY: the last token has completed the value.
    Some(unsafe { pg_sys::JsonbValueToJsonb(whole) }.into())
}

fn scalar(value: &Value) -> Option<JsonbValue> {
    if let Some(flag) = value.as_bool() {
        let mut value = JsonbValue {
            type_: jbvType::jbvBool,
            ..Default::default()
        };
        value.val.boolean = flag;
        return Some(value);
    }
    value.as_str().map(text)
}

fn text(text: &str) -> JsonbValue {
    let mut value = JsonbValue {
        type_: jbvType::jbvString,
        ..Default::default()
    };
    value.val.string.len = text.len() as i32;
    value.val.string.val = text.as_ptr().cast_mut().cast();
    value
}

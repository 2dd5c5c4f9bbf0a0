//! Reads the setting `request.jwt.claims`, which PostgREST and Supabase fill. A malformed claim
//! makes the request anonymous, and never selects another person. Only the audit triggers refuse it.

use crate::text::words::USER_CLAIMS;
use pgrx::{Uuid, pg_sys};
use serde_json::{Map, Value};
use std::cell::RefCell;
use std::ffi::CStr;

/// Longer claims count as malformed. Parsed, they would take many times their size.
const MOST_BYTES: usize = 1024 * 1024;

/// The claims that nearly every policy reads.
#[derive(Clone, Copy, Default)]
struct SignIn {
    user: Option<Uuid>,
    is_anonymous: bool,
}

/// Returns the id of the signed-in user: the claim `sub`, if it is a uuid.
pub fn user() -> Option<Uuid> {
    sign_in()?.user
}

/// Checks whether the claim `is_anonymous` is true, as in Supabase's anonymous sign-ins.
pub fn is_anonymous() -> bool {
    sign_in().is_some_and(|sign_in| sign_in.is_anonymous)
}

fn sign_in() -> Option<SignIn> {
    // Cache the last result. Policies call this repeatedly, and the claims rarely change.
    backend_state! {
        static LAST: RefCell<(String, SignIn)> = RefCell::default();
    }
    let text = claims_text()?;
    LAST.with_borrow_mut(|last| {
        if last.0 != text {
            let claims = parse(text).unwrap_or_default();
            let sign_in = SignIn {
                user: claims.get("sub").and_then(Value::as_str).and_then(uuid),
                is_anonymous: claims
                    .get("is_anonymous")
                    .is_some_and(|claim| claim.as_bool().unwrap_or(claim == "true")),
            };
            *last = (text.to_owned(), sign_in);
        }
        Some(last.1)
    })
}

/// Returns the claim `sub` as text, if it is a number or a text that is not empty.
pub fn subject() -> Option<String> {
    match claims()?.remove("sub")? {
        Value::String(text) if !text.is_empty() => Some(text),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    }
}

/// Checks whether the setting is meant to identify a user, but does not: it is no JSON object, its
/// `sub` is no id, or it has a key such as `user_id` instead. Claims with `role` come from a token,
/// which need not have a `sub`.
pub fn are_malformed() -> bool {
    let Some(bytes) = claims_bytes().filter(|bytes| !bytes.trim_ascii().is_empty()) else {
        return false;
    };
    let Some(claims) = readable(bytes).and_then(parse) else {
        return true;
    };

    let is_user_key = |key: &String| USER_CLAIMS.contains(&&*key.replace('_', "").to_lowercase());
    match claims.get("sub") {
        Some(Value::String(_) | Value::Number(_) | Value::Null) => false,
        Some(Value::Bool(_) | Value::Array(_) | Value::Object(_)) => true,
        None => !claims.contains_key("role") && claims.keys().any(is_user_key),
    }
}

/// Returns the claims as an object, if they are one that jsonb can hold.
pub fn claims() -> Option<Map<String, Value>> {
    parse(claims_text()?)
}

/// Returns the text of the setting, or `None` if it is missing, too long or not UTF-8.
fn claims_text<'a>() -> Option<&'a str> {
    readable(claims_bytes()?)
}

fn readable(bytes: &[u8]) -> Option<&str> {
    (bytes.len() <= MOST_BYTES).then(|| str::from_utf8(bytes).ok())?
}

/// Returns the setting's value. It is not copied, so it is valid only until the setting changes.
fn claims_bytes<'a>() -> Option<&'a [u8]> {
    // SAFETY: GetConfigOption returns NULL for a setting that does not exist, or a NUL-terminated
    // string that stays valid until the setting changes. The callers change no setting while they
    // use it.
    unsafe {
        let value = pg_sys::GetConfigOption(c"request.jwt.claims".as_ptr(), true, false);
        if value.is_null() {
            return None;
        }
        Some(CStr::from_ptr(value).to_bytes())
    }
}

fn parse(text: &str) -> Option<Map<String, Value>> {
    match serde_json::from_str(text) {
        Ok(Value::Object(claims))
            if claims
                .iter()
                .all(|(key, value)| fits_text(key) && fits(value)) =>
        {
            Some(claims)
        }
        _ => None,
    }
}

/// Checks that jsonb can store the value: it has no NUL character, and no number whose length or
/// exponent reaches 1,000. That is well within the limits of `numeric`.
fn fits(value: &Value) -> bool {
    match value {
        Value::String(text) => fits_text(text),
        Value::Number(number) => {
            let text = number.to_string();
            let exponent = text
                .split_once(['e', 'E'])
                .map_or("0", |(_, exponent)| exponent);
            text.len() < 1_000
                && exponent
                    .parse::<i32>()
                    .is_ok_and(|power| power.unsigned_abs() < 1_000)
        }
        Value::Array(values) => values.iter().all(fits),
        Value::Object(values) => values
            .iter()
            .all(|(key, value)| fits_text(key) && fits(value)),
        Value::Null | Value::Bool(_) => true,
    }
}

fn fits_text(text: &str) -> bool {
    !text.contains('\0')
}

/// Parses a uuid as RFC 9562 writes it. Accepts no other spelling that PostgreSQL would also take.
pub fn uuid(text: &str) -> Option<Uuid> {
    let is_hyphenated = text.len() == uuid::fmt::Hyphenated::LENGTH;
    let parsed = uuid::Uuid::try_parse(text).ok().filter(|_| is_hyphenated)?;
    Some(Uuid::from_bytes(parsed.into_bytes()))
}

#[cfg(test)]
mod claims_of_a_request {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn any_text_is_a_person_or_nobody_and_never_a_panic(text in ".{0,200}") {
            let _ = parse(&text).and_then(|claims| uuid(claims.get("sub")?.as_str()?));
        }

        #[test]
        fn a_uuid_is_read_as_it_was_written(bytes in any::<[u8; 16]>()) {
            let written = Uuid::from_bytes(bytes).to_string();
            prop_assert_eq!(uuid(&written).map(|id| *id.as_bytes()), Some(bytes));
            prop_assert_eq!(uuid(&written.to_uppercase()).map(|id| *id.as_bytes()), Some(bytes));
            let braced = format!("{{{written}}}");
            prop_assert!(uuid(&braced).is_none());
        }
    }

    #[test]
    fn what_jsonb_cannot_hold_is_malformed() {
        assert!(parse(r#"{"sub":"x","n":1e400000}"#).is_none());
        assert!(parse(r#"{"sub":"a\u0000b"}"#).is_none());
        assert!(parse(r#"["sub"]"#).is_none());
        assert!(parse(r#"{"sub":"x","exp":1700000000}"#).is_some());
    }
}

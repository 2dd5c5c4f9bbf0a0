//! Finds misspelled settings. PostgreSQL accepts any name with a dot, and keeps an unknown one as a
//! placeholder, which `pg_settings` does not show.

use pgrx::pg_sys::{self, config_generic};
use std::ffi::{CStr, CString, c_int};

pub struct Misspelled {
    pub name: String,
    /// The defined setting with the most similar name.
    pub nearest: String,
}

/// Returns the placeholders that begin with `prefix` and have a value.
pub fn misspelled(prefix: &str) -> Vec<Misspelled> {
    let (mut defined, mut unknown) = (Vec::<CString>::new(), Vec::<CString>::new());
    for setting in all() {
        // SAFETY: each setting has a NUL-terminated name, and nothing in this loop defines or
        // removes one.
        let (name, flags) = unsafe { (CStr::from_ptr((*setting).name), (*setting).flags) };
        if !name.to_bytes().starts_with(prefix.as_bytes()) {
            continue;
        }
        if flags & pg_sys::GUC_CUSTOM_PLACEHOLDER as c_int == 0 {
            defined.push(name.into());
        } else if has_value(name) {
            unknown.push(name.into());
        }
    }

    let describe = |name: &CString| {
        let nearest = defined.iter().min_by_key(|other| distance(name, other))?;
        Some(Misspelled {
            name: name.to_string_lossy().into_owned(),
            nearest: nearest.to_string_lossy().into_owned(),
        })
    };
    unknown.iter().filter_map(describe).collect()
}

fn all() -> Vec<*mut config_generic> {
    // SAFETY: get_guc_variables returns an array of `count` pointers, which is never empty. From 16
    // on it is a copy in the current memory context.
    unsafe {
        #[cfg(feature = "pg15")]
        let (first, count) = (pg_sys::get_guc_variables(), pg_sys::GetNumConfigOptions());
        #[cfg(not(feature = "pg15"))]
        let (first, count) = {
            let mut count: c_int = 0;
            (pg_sys::get_guc_variables(&mut count), count)
        };
        std::slice::from_raw_parts(first, count as usize).to_vec()
    }
}

/// Checks that a setting is not empty. RESET does not remove a placeholder, but empties it.
fn has_value(name: &CStr) -> bool {
    // SAFETY: without its check of privileges, GetConfigOption reads no catalog. It returns NULL or
    // a NUL-terminated text.
    unsafe {
        let value = pg_sys::GetConfigOption(name.as_ptr(), true, false);
        !value.is_null() && *value != 0
    }
}

fn distance(one: &CStr, other: &CStr) -> c_int {
    let [one_length, other_length] = [one, other].map(|name| name.count_bytes() as c_int);
    // SAFETY: each text has its length in bytes. The last argument lifts the limit on lengths,
    // which would raise an error.
    unsafe {
        pg_sys::varstr_levenshtein(
            one.as_ptr(),
            one_length,
            other.as_ptr(),
            other_length,
            1,
            1,
            1,
            true,
        )
    }
}

//! Calls PostgreSQL's stemmers, and makes `tsvector` and `tsquery` values.

use crate::pg::catalog::quote_ident;
use crate::pg::utf8::{self, result_type};
use pgrx::{IntoDatum, direct_function_call_as_datum as call, pg_sys};
use std::borrow::Cow;

/// One of PostgreSQL's own text search configurations.
#[derive(Clone, Copy)]
pub struct Language(pg_sys::Oid);

pub struct Vector(Option<pg_sys::Datum>);
pub struct Query(Option<pg_sys::Datum>);

result_type!(Vector, "tsvector", |vector| vector.0);
result_type!(Query, "tsquery", |query| query.0);

fn c_string(text: &str) -> Option<pg_sys::Datum> {
    Some(utf8::to_server(text).into())
}

/// Spells non-ASCII characters by their code points, such as `u3c3` for `σ`, unless the database's
/// encoding is UTF8 or SQL_ASCII. Case folding can produce letters that other encodings lack.
fn storable(tokens: &str) -> Cow<'_, str> {
    if tokens.is_ascii() || !utf8::needs_conversion() {
        return tokens.into();
    }
    let spell = |c: char| {
        if c.is_ascii() {
            c.to_string()
        } else {
            format!("u{:x}", c as u32)
        }
    };
    tokens.chars().map(spell).collect()
}

impl Language {
    /// Finds a configuration in `pg_catalog`, or raises 42704.
    pub fn named(name: &str) -> Language {
        let name = c_string(&format!("pg_catalog.{}", quote_ident(name)));
        // SAFETY: regconfigin takes a C string and returns an OID.
        Language(
            unsafe { pgrx::direct_function_call(pg_sys::regconfigin, &[name]) }.unwrap_or_default(),
        )
    }

    /// Returns the lexemes with their positions.
    pub fn lexemes(self, tokens: &str) -> Vec<(String, u16)> {
        const CAPACITY: usize = 4;
        let tokens = storable(tokens);
        // SAFETY: parsetext enlarges the palloc'ed array and fills `curwords` entries, each with
        // one position.
        unsafe {
            let mut parsed = pg_sys::ParsedText {
                words: pg_sys::palloc(CAPACITY * size_of::<pg_sys::ParsedWord>()).cast(),
                lenwords: CAPACITY as i32,
                ..Default::default()
            };
            pg_sys::parsetext(
                self.0,
                &mut parsed,
                utf8::to_server(&tokens),
                tokens.len() as i32,
            );

            let lexeme = |word: &pg_sys::ParsedWord| {
                let bytes = std::slice::from_raw_parts(word.word.cast::<u8>(), word.len.into());
                (utf8::from_server(bytes), word.pos.pos)
            };
            std::slice::from_raw_parts(parsed.words, parsed.curwords as usize)
                .iter()
                .map(lexeme)
                .collect()
        }
    }

    pub fn vector(self, tokens: &str) -> Vector {
        let arguments = [self.0.into_datum(), storable(tokens).as_ref().into_datum()];
        // SAFETY: the function takes a configuration and a text.
        Vector(unsafe { call(pg_sys::to_tsvector_byid, &arguments) })
    }
}

impl Vector {
    pub fn parse(text: &str) -> Vector {
        // SAFETY: the function takes a C string.
        Vector(unsafe { call(pg_sys::tsvectorin, &[c_string(text)]) })
    }

    pub fn is_empty(&self) -> bool {
        // SAFETY: the function takes a tsvector and returns an integer.
        unsafe { pgrx::direct_function_call::<i32>(pg_sys::tsvector_length, &[self.0]) == Some(0) }
    }

    pub fn with_top_weight(self) -> Vector {
        // SAFETY: the function takes a tsvector and a "char".
        Vector(unsafe { call(pg_sys::tsvector_setweight, &[self.0, Some(b'A'.into())]) })
    }

    pub fn followed_by(self, other: Vector) -> Vector {
        // SAFETY: the function takes two tsvectors.
        Vector(unsafe { call(pg_sys::tsvector_concat, &[self.0, other.0]) })
    }
}

impl Query {
    pub fn parse(text: &str) -> Query {
        // SAFETY: the function takes a C string.
        Query(unsafe { call(pg_sys::tsqueryin, &[c_string(text)]) })
    }
}

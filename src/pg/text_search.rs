//! Calls PostgreSQL's stemmers, and makes `tsvector` and `tsquery` values.

use crate::pg::catalog::quote_ident;
use crate::pg::utf8;
use pgrx::datum::{TsQueryBuf, TsVector, TsVectorBuf};
use pgrx::{FromDatum, IntoDatum, pg_sys};
use std::borrow::Cow;

/// One of PostgreSQL's own text search configurations.
#[derive(Clone, Copy)]
pub struct Language(pg_sys::Oid);

/// Calls a function of PostgreSQL that never returns NULL.
///
/// # Safety
/// The function takes these arguments, and returns a `T`.
unsafe fn call<T: FromDatum>(
    function: unsafe fn(pg_sys::FunctionCallInfo) -> pg_sys::Datum,
    arguments: &[Option<pg_sys::Datum>],
) -> T {
    // SAFETY: the caller guarantees the types.
    unsafe { pgrx::direct_function_call(function, arguments) }.expect("the result is not NULL")
}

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
        Language(unsafe { call(pg_sys::regconfigin, &[name]) })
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

    pub fn vector(self, tokens: &str) -> TsVectorBuf {
        let arguments = [self.0.into_datum(), storable(tokens).as_ref().into_datum()];
        // SAFETY: the function takes a configuration and a text.
        unsafe { call(pg_sys::to_tsvector_byid, &arguments) }
    }
}

// pgrx's own parsers would replace PostgreSQL's error, and need a database in UTF-8.

pub fn parse_vector(text: &str) -> TsVectorBuf {
    // SAFETY: the function takes a C string.
    unsafe { call(pg_sys::tsvectorin, &[c_string(text)]) }
}

pub fn parse_query(text: &str) -> TsQueryBuf {
    // SAFETY: the function takes a C string.
    unsafe { call(pg_sys::tsqueryin, &[c_string(text)]) }
}

pub fn with_top_weight(vector: &TsVector) -> TsVectorBuf {
    let arguments = [Some(vector.as_varlena_ptr().into()), Some(b'A'.into())];
    // SAFETY: the function takes a tsvector, which it copies, and a "char".
    unsafe { call(pg_sys::tsvector_setweight, &arguments) }
}

pub fn concatenate(first: &TsVector, second: &TsVector) -> TsVectorBuf {
    let arguments = [first, second].map(|vector| Some(vector.as_varlena_ptr().into()));
    // SAFETY: the function takes two tsvectors. It frees only copies that it has made of them.
    unsafe { call(pg_sys::tsvector_concat, &arguments) }
}

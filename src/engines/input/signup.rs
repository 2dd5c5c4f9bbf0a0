//! Finds a user's name and picture in `auth.users.raw_user_meta_data`. The forum's views can call
//! `signup_name` and `signup_picture` for each row, so both must be fast.

use super::rule::ValueRule;
use crate::pg::limited::KB;
use crate::pg::rows::jsonb_argument::JsonbArgument;
use crate::pg::utf8::{self, Utf8};
use crate::text::words::{SIGNUP_NAME_KEYS, SIGNUP_PICTURE_KEYS};
use pgrx::prelude::*;

const NAME_CHARACTERS: usize = 100;

#[pg_extern(immutable, parallel_safe, strict)]
fn signup_name(metadata: JsonbArgument) -> Option<Utf8> {
    let name = fields(&metadata, &SIGNUP_NAME_KEYS).find(|name| !has_address(name))?;
    let name: String = name.chars().take(NAME_CHARACTERS).collect();
    ValueRule::parse("name").clean(&name).ok().map(Utf8)
}

#[pg_extern(immutable, parallel_safe, strict)]
fn signup_picture(metadata: JsonbArgument) -> Option<Utf8> {
    let link = fields(&metadata, &SIGNUP_PICTURE_KEYS).next()?;
    ValueRule::parse("link 2000").clean(&link).ok().map(Utf8)
}

/// Returns the strings under `keys`, in that order, trimmed and truncated to 64 kB. Like the SQL
/// function `signup_field`, it skips values that are missing, blank or not strings.
fn fields(metadata: &JsonbArgument, keys: &[&str]) -> impl Iterator<Item = String> {
    let is_filled = |byte: &u8| !b" \t\n\r".contains(byte);
    keys.iter().filter_map(move |key| {
        let text = metadata.string(key)?;
        let text = &text[text.iter().position(is_filled)?..=text.iter().rposition(is_filled)?];
        Some(utf8::from_server(utf8::clip(text, 64 * KB)))
    })
}

/// Returns true if the text contains an email address. Some sign-in providers send one as the
/// user's name, and `signup_name` skips it.
fn has_address(text: &str) -> bool {
    text.match_indices('@').any(|(at, _)| {
        let is_in_word = |character: char| !character.is_whitespace();
        let rest = &text[at + 1..];
        let host = rest
            .split(|c| c == '@' || !is_in_word(c))
            .next()
            .unwrap_or_default();
        let mut dots = host.match_indices('.');
        text[..at].ends_with(is_in_word)
            && dots.any(|(dot, _)| dot > 0 && rest[dot + 1..].starts_with(is_in_word))
    })
}

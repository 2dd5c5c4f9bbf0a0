//! Splits text into the tokens that full-text search compares. Documents, queries and excerpts
//! share these functions. Folding removes differences of case, accents and Unicode form.
//!
//! PostgreSQL's parser receives only words and spaces, so it mistakes nothing for an HTML tag or a
//! file path.

use super::fold::{fold, is_invisible};
use super::word_boundaries::{is_unspaced, is_word_character};
use std::collections::HashSet;
use unicode_normalization::UnicodeNormalization;

/// Longer tokens are truncated to this length. PostgreSQL would ignore a word of 2 kB or more.
const WORD_BYTES: usize = 200;
pub const DOCUMENT_CHARACTERS: usize = 400_000;

pub fn first_characters(text: &str, characters: usize) -> &str {
    if text.len() <= characters {
        return text;
    }
    text.char_indices()
        .nth(characters)
        .map_or(text, |(end, _)| &text[..end])
}

/// Returns the tokens of the folded text, with a space after each. If it has accents, a second
/// string keeps them, because stemmers need them to recognize endings and stop words: `Café noir`
/// gives `"cafe noir "` and `"café noir "`.
pub fn readings(text: &str) -> Vec<String> {
    if text.is_ascii() {
        return vec![tokens(&fold(text))];
    }

    // Replace symbols with spaces first. Folding would otherwise turn `Acme™` into `acmetm`.
    let text = text.replace(|c| !is_word_character(c) && !is_invisible(c), " ");
    let accented = text
        .nfkc()
        .filter(|c| !is_invisible(*c))
        .collect::<String>()
        .to_lowercase();
    let mut readings = vec![tokens(&fold(&text)), tokens(&accented)];
    readings.dedup();
    readings
}

/// Returns the words, with a space after each. In a script without spaces, each character and each
/// adjacent pair is a token: `東京` gives `東 東京 京`.
fn tokens(text: &str) -> String {
    let mut tokens = String::with_capacity(text.len() + 1);
    let mut push = |token: &str| {
        if !token.is_empty() {
            tokens.push_str(&token[..token.floor_char_boundary(WORD_BYTES)]);
            tokens.push(' ');
        }
    };

    for run in text.split(|c| !is_word_character(c)) {
        let mut done = 0;
        let mut previous = None;
        for (place, character) in run.match_indices(is_unspaced) {
            let end = place + character.len();
            match previous {
                Some(previous) if done == place => push(&run[previous..end]),
                _ => push(&run[done..place]),
            }
            push(character);
            done = end;
            previous = Some(place);
        }
        push(&run[done..]);
    }
    tokens
}

/// Returns the space-separated tokens of a document. Stops after [`DOCUMENT_CHARACTERS`], or where
/// its distinct tokens would need more than `bytes` in a `tsvector`, so the remainder of a huge
/// document is not searchable.
pub fn document(text: &str, bytes: usize) -> String {
    // The estimated bytes that a `tsvector` adds to each token, for padding, a count and a
    // position.
    const OVERHEAD: usize = 4;
    let tokens = readings(first_characters(text, DOCUMENT_CHARACTERS)).concat();
    if tokens.len() * OVERHEAD <= bytes {
        return tokens;
    }

    let mut seen = HashSet::new();
    let mut used = 0;
    let fitting = tokens.split_inclusive(' ').take_while(|token| {
        if seen.insert(*token) {
            used += token.len() + OVERHEAD;
        }
        used <= bytes
    });
    fitting.collect()
}

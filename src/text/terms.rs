//! Splits text into the tokens that search compares. Documents, queries and excerpts share these functions.
//!
//! PostgreSQL's parser gets only words and spaces, so it takes nothing for an HTML tag or a path.

use super::fold::{fold, is_invisible};
use super::words::{is_unspaced, is_word_character};
use std::collections::HashSet;
use unicode_normalization::UnicodeNormalization;

/// PostgreSQL ignores words of 2 kB.
const WORD_BYTES: usize = 200;
pub const DOCUMENT_CHARACTERS: usize = 400_000;

/// Returns the first `characters` characters.
pub fn first_characters(text: &str, characters: usize) -> &str {
    if text.len() <= characters {
        return text;
    }
    text.char_indices()
        .nth(characters)
        .map_or(text, |(end, _)| &text[..end])
}

/// Returns the tokens of the folded text, with a space after each. If the text has accents, a second reading keeps
/// them: stemmers know endings and stop words by their accents.
pub fn readings(text: &str) -> Vec<String> {
    if text.is_ascii() {
        return vec![tokens(&fold(text))];
    }
    // Folding would turn a sign such as the trade mark into letters of the word before it.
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

/// In a script without spaces, each character and each pair of neighbours is a token.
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

/// Returns the tokens of a document, as far as its different tokens fit into `bytes` of a `tsvector`.
pub fn document(text: &str, bytes: usize) -> String {
    // A lexeme needs padding, a count and a position.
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

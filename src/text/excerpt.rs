//! Builds the excerpt for a search result: a passage of up to 30 words, in its original spelling
//! and with the matches highlighted. It is taken where the first 20,000 characters have the most
//! matches.

use super::query::{self, Stemmer};
use super::terms::{first_characters, readings};
use super::word_boundaries::{is_unspaced, words};
use std::collections::{HashMap, HashSet};
use std::ops::Range;

pub const SEARCHED_CHARACTERS: usize = 20_000;
const WORDS: usize = 30;
const WORDS_BEFORE: usize = 5;

/// Returns the passage as escaped HTML with `<b>match</b>`, or as plain text with `⟦match⟧`.
pub fn excerpt(text: &str, query: &str, stem: Stemmer, is_html: bool) -> String {
    let text = first_characters(text, SEARCHED_CHARACTERS);
    let words = words(text);
    let matches = matches(text, &words, query, stem);

    // Start a few words before the match that has the most matches shortly after it. The search
    // runs in reverse, so that the earliest one wins a tie.
    let count = |first: &usize| {
        matches[*first..]
            .iter()
            .take(WORDS - WORDS_BEFORE)
            .filter(|is| **is)
            .count()
    };
    let best = (0..words.len())
        .rev()
        .filter(|word| matches[*word])
        .max_by_key(count);
    let first = best
        .unwrap_or(0)
        .saturating_sub(WORDS_BEFORE)
        .min(words.len().saturating_sub(WORDS));
    let end = words.len().min(first + WORDS);

    let (open, close) = if is_html {
        ("<b>", "</b>")
    } else {
        ("⟦", "⟧")
    };
    let escaped = |part: &str| {
        if is_html {
            escape(part)
        } else {
            part.to_owned()
        }
    };

    // Include punctuation that directly precedes the first word, such as an opening quote.
    let is_punctuation = |c: char| c.is_ascii_punctuation();
    let mut done = match first {
        0 => 0,
        _ => text[..words[first].start]
            .trim_end_matches(is_punctuation)
            .len(),
    };
    let stop = words.get(end).map_or(text.len(), |next| next.start);

    let mut passage = String::new();
    for word in (first..end)
        .filter(|word| matches[*word])
        .map(|word| words[word].clone())
    {
        if done == word.start && !passage.is_empty() {
            // Merge adjacent matches, such as two Chinese characters, into one highlight.
            passage.truncate(passage.len() - close.len());
        } else {
            passage += &(escaped(&text[done..word.start]) + open);
        }
        done = word.end;
        passage += &(escaped(&text[word]) + close);
    }
    (passage + &escaped(&text[done..stop])).trim().to_owned()
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
        .replace('\'', "&#39;")
}

/// Returns for each word in `found` whether it matches a query term that has no leading `-`. In a
/// script without spaces, each character is a word, but `東京` matches only where both are adjacent.
fn matches(text: &str, found: &[Range<usize>], query: &str, stem: Stemmer) -> Vec<bool> {
    let lexemes = |word: &str| {
        stem(&readings(word).concat())
            .into_iter()
            .map(|(lexeme, _)| lexeme)
    };

    let terms = query::parse(query)
        .into_iter()
        .flatten()
        .filter(|term| !term.is_excluded);
    let mut wanted = HashSet::new();
    let mut runs = HashSet::new();
    for term in terms {
        wanted.extend(lexemes(&term.text.replace(is_unspaced, " ")));
        for run in term.text.split(|c| !is_unspaced(c)) {
            runs.insert(
                words(run)
                    .into_iter()
                    .map(|word| readings(&run[word]))
                    .collect::<Vec<_>>(),
            );
        }
    }
    runs.retain(|run| !run.is_empty());

    let found = found.iter().map(|word| &text[word.clone()]);
    let mut known = HashMap::new();
    let mut matches: Vec<_> = found
        .clone()
        .map(|word| {
            *known
                .entry(word)
                .or_insert_with(|| lexemes(word).any(|lexeme| wanted.contains(&lexeme)))
        })
        .collect();

    if !runs.is_empty() {
        let found: Vec<_> = found.map(readings).collect();
        for run in &runs {
            for first in (0..found.len()).filter(|first| found[*first..].starts_with(run)) {
                matches[first..first + run.len()].fill(true);
            }
        }
    }
    matches
}

//! Finds a person's names in a text, in order to redact them. A token is a word or a single symbol,
//! and a run is a range of token indexes.

use super::tokens::{Token, joined, joins_words, span, tokens};
use crate::text::fold::is_invisible;
use crate::text::words::KOREAN_ENDINGS;
use std::collections::BTreeSet;
use std::ops::Range;
use unicode_normalization::UnicodeNormalization;

pub struct PersonName {
    tokens: Vec<Token>,
    written: String,
    /// The number of words in the name. In a script such as Chinese, each character counts as one.
    words: usize,
}

impl PersonName {
    /// Returns None for a single character, and for a name without a letter.
    pub fn new(name: &str) -> Option<PersonName> {
        let tokens = tokens(name);
        let written = spelling(name);
        let words = word_count(&tokens);
        let is_name = written.chars().count() > 1 && written.contains(char::is_alphabetic);
        is_name.then_some(PersonName {
            tokens,
            written,
            words,
        })
    }

    /// Returns `Ada` for `★ Ada ★`, because people sign their texts without such decoration.
    /// Returns `None` if the name neither begins nor ends with a non-ASCII symbol.
    pub fn undecorated(name: &str) -> Option<PersonName> {
        let tokens = tokens(name);
        let is_part = |token: &Token| token.is_word || token.folded.is_ascii();
        let first = tokens.iter().position(is_part)?;
        let bare = &tokens[first..=tokens.iter().rposition(is_part)?];
        if bare.len() == tokens.len() {
            return None;
        }
        PersonName::new(&name[span(bare)])
    }

    /// Finds the occurrences of the name, except in `Don't` or inside a longer Korean word. A
    /// one-word name must match in case and accents, unless `any_case` is set: `Rust` is a name,
    /// but `rust` is not.
    pub fn find(&self, text: &str, tokens: &[Token], any_case: bool) -> Vec<Range<usize>> {
        let mut found: Vec<_> = (0..tokens.len())
            .filter_map(|start| self.run_from(tokens, start))
            .collect();
        found.retain(|run| {
            (any_case
                || self.words > 1
                || spelling(&text[span(&tokens[run.clone()])]) == self.written)
                && !is_inside_korean_word(tokens, run)
                && !begins_negation(tokens, run)
        });
        found
    }

    /// Returns the run if the name begins at token `start`. `Mary-Jo` and `Mary Jo` match each
    /// other.
    fn run_from(&self, tokens: &[Token], start: usize) -> Option<Range<usize>> {
        let mut end = start;
        for (index, wanted) in self.tokens.iter().enumerate() {
            if index > 0 && wanted.is_word && joins_words(tokens, end, "-") {
                end += 1;
            }
            if tokens.get(end)?.folded == wanted.folded {
                end += 1;
            } else if !joins_words(&self.tokens, index, "-") {
                return None;
            }
        }
        (start < end).then_some(start..end)
    }

    fn reads_like_a_sentence(&self) -> bool {
        let spaced = self.tokens.iter().filter(|token| !token.is_joined).count();
        self.written.chars().count() > 40
            || self.words > 6
            || spaced > 4
            || (spaced > 2 && self.written.starts_with(char::is_lowercase))
    }
}

/// Finds the names that can be redacted from evidence, such as a reported threat. Its author could
/// choose the threat's words as profile names, in order to have them erased.
///
/// So names that read like a sentence stay, at most three names are redacted, and some word must
/// remain. A name whose first or last word appears in lower case is redacted only if no other has
/// been, and if it covers less than half of the words.
pub fn in_evidence<'a>(
    names: impl Iterator<Item = &'a PersonName>,
    text: &str,
    tokens: &[Token],
) -> Vec<Range<usize>> {
    let all = word_count(tokens);
    let mut found = Vec::new();
    let mut redacted_words = BTreeSet::new();
    let mut redacted_names = 0;

    for name in names.filter(|name| !name.reads_like_a_sentence()) {
        let runs = name.find(text, tokens, false);
        let mut after = redacted_words.clone();
        after.extend(
            runs.iter()
                .cloned()
                .flatten()
                .filter(|index| tokens[*index].is_word),
        );

        let has_lower_case = |run: &Range<usize>| {
            let mut ends = [run.start, run.end - 1].into_iter();
            ends.any(|index| text[tokens[index].bytes.clone()].starts_with(char::is_lowercase))
        };
        let can_redact = if runs.iter().any(has_lower_case) {
            redacted_names == 0 && 2 * after.len() < all
        } else {
            redacted_names < 3 && after.len() < all
        };
        if can_redact && after.len() > redacted_words.len() {
            found.extend(runs);
            redacted_words = after;
            redacted_names += 1;
        }
    }
    found
}

fn word_count(tokens: &[Token]) -> usize {
    tokens.iter().filter(|token| token.is_word).count()
}

fn spelling(text: &str) -> String {
    text.chars()
        .filter(|c| !c.is_whitespace() && !is_invisible(*c))
        .nfkc()
        .collect()
}

/// Returns true for the `Don` in `Don't`, which is not the name, but false for that in `Don's`.
fn begins_negation(tokens: &[Token], run: &Range<usize>) -> bool {
    run.len() == 1
        && tokens[run.start].folded.ends_with('n')
        && joins_words(tokens, run.end, "'’")
        && tokens[run.end + 1].folded == "t"
}

/// Returns true if the run is only a piece of a longer Korean word, and so is not the name. That
/// can happen because each syllable is a token. A particle after the name, such as `는`, is allowed.
fn is_inside_korean_word(tokens: &[Token], run: &Range<usize>) -> bool {
    let is_korean = |token: &Token| {
        token
            .folded
            .starts_with(|c| ('\u{AC00}'..='\u{D7A3}').contains(&c))
    };
    let continues = |index: usize| {
        tokens.get(index).is_some_and(|token| {
            token.is_joined && is_korean(token) && is_korean(&tokens[index - 1])
        })
    };
    let rest = joined(&tokens[run.end..tokens.len().min(run.end + 2)]);
    continues(run.start)
        || (continues(run.end) && !KOREAN_ENDINGS.iter().any(|ending| rest.starts_with(ending)))
}

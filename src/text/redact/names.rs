//! Finds a person's names. Results are ranges of tokens.

use super::tokens::{Token, joined, joins_words, span, tokens};
use crate::text::fold::is_invisible;
use std::collections::BTreeSet;
use std::ops::Range;
use unicode_normalization::UnicodeNormalization;

/// Korean joins these particles, titles and forms of the copula to a name.
const KOREAN_ENDINGS: &[&str] = &[
    "은", "는", "이", "가", "을", "를", "의", "에", "와", "과", "도", "만", "랑", "님", "씨", "입",
    "예", "야", "아", "라", "한테", "께", "로", "으로", "였",
];

pub struct PersonName {
    tokens: Vec<Token>,
    written: String,
    /// The number of words. The characters of a script without spaces count singly.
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

    /// Returns the name without the emoji and other symbols around it, if it has any. People sign without them.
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

    /// Finds the name. One of a single word needs its case and accents, unless `any_case`: Rust is a name, rust is not.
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

    /// Returns the run that spells the name from `start`. A hyphen between two words counts as a space.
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

/// Finds the names that evidence can lose. An author can choose the words of a threat as names, so in doubt they stay.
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

/// Don't and Can't are words of their own, while Don's has the name.
fn begins_negation(tokens: &[Token], run: &Range<usize>) -> bool {
    run.len() == 1
        && tokens[run.start].folded.ends_with('n')
        && joins_words(tokens, run.end, "'’")
        && tokens[run.end + 1].folded == "t"
}

/// Korean has spaces, though each of its syllables is a token.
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

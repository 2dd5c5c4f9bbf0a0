//! Splits a text into tokens, which are words and single symbols, so that a match never begins or
//! ends inside a word. `jo@x.org` has five tokens. White space is not a token.

use crate::text::fold::{ascii_digit, fold, is_invisible};
use crate::text::word_boundaries::{is_unspaced, words};
use std::ops::Range;

pub struct Token {
    pub bytes: Range<usize>,
    pub folded: String,
    pub is_word: bool,
    /// True if this token follows another without white space. False for the first token.
    pub is_joined: bool,
    pub begins_line: bool,
}

impl Token {
    pub fn is_one_of(&self, signs: &str) -> bool {
        !self.is_word && !self.folded.is_empty() && signs.contains(&self.folded)
    }

    pub fn is_spaced_word(&self) -> bool {
        self.is_word && !self.folded.starts_with(is_unspaced)
    }

    pub fn is_digits(&self) -> bool {
        self.is_word && self.folded.bytes().all(|byte| byte.is_ascii_digit())
    }
}

pub fn tokens(text: &str) -> Vec<Token> {
    let mut tokens: Vec<Token> = Vec::new();
    let mut push = |bytes: Range<usize>, is_word| {
        let gap = tokens
            .last()
            .map_or("\n", |last| &text[last.bytes.end..bytes.start]);
        tokens.push(Token {
            folded: comparable(&text[bytes.clone()]),
            bytes,
            is_word,
            is_joined: !gap.contains(char::is_whitespace),
            begins_line: gap.contains('\n'),
        });
    };

    let mut done = 0;
    for word in words(text)
        .into_iter()
        .chain(std::iter::once(text.len()..text.len()))
    {
        for (offset, sign) in text[done..word.start].char_indices() {
            if !sign.is_whitespace() && !is_invisible(sign) {
                push(done + offset..done + offset + sign.len_utf8(), false);
            }
        }
        done = word.end;
        if !word.is_empty() {
            push(word, true);
        }
    }
    tokens
}

/// Removes case and accents, and converts hyphens, en dashes, minus signs and Arabic, Persian and
/// Devanagari digits to ASCII.
fn comparable(text: &str) -> String {
    let plain = |character: char| match character {
        '\u{2010}'..='\u{2013}' | '\u{2212}' => '-',
        _ => ascii_digit(character),
    };
    let folded = fold(text);
    if folded.is_ascii() {
        folded
    } else {
        folded.chars().map(plain).collect()
    }
}

/// Returns true if the token at `index` is one of `signs` and directly joins two words, as the
/// hyphen in `Mary-Jo` does. Characters of a script without spaces do not count as words here.
pub fn joins_words(tokens: &[Token], index: usize, signs: &str) -> bool {
    let Some([before, sign, after]) = tokens.get(index.saturating_sub(1)..index + 2) else {
        return false;
    };
    sign.is_one_of(signs)
        && sign.is_joined
        && after.is_joined
        && before.is_spaced_word()
        && after.is_spaced_word()
}

/// Returns the byte range in the original text from the first token's start to the last one's end.
pub fn span(tokens: &[Token]) -> Range<usize> {
    match (tokens.first(), tokens.last()) {
        (Some(first), Some(last)) => first.bytes.start..last.bytes.end,
        _ => 0..0,
    }
}

pub fn joined(tokens: &[Token]) -> String {
    tokens.iter().map(|token| token.folded.as_str()).collect()
}

/// Returns the index ranges at which `wanted` occurs, ignoring case, accents and white space
/// between the tokens.
pub fn occurrences(tokens: &[Token], wanted: &[Token]) -> Vec<Range<usize>> {
    let is_equal = |run: &[Token]| {
        run.iter()
            .map(|token| &token.folded)
            .eq(wanted.iter().map(|token| &token.folded))
    };
    let runs = tokens.windows(wanted.len().max(1)).enumerate();
    runs.filter(|(_, run)| is_equal(run))
        .map(|(start, run)| start..start + run.len())
        .collect()
}

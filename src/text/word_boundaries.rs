//! Finds the words of a text.

use super::fold::is_invisible;
use std::ops::Range;
use unicode_normalization::char::is_combining_mark;
use unicode_segmentation::UnicodeSegmentation;

/// Returns true for a letter, a digit or a combining mark, such as an accent.
pub fn is_word_character(character: char) -> bool {
    character.is_alphanumeric() || (!character.is_ascii() && is_combining_mark(character))
}

/// Returns true for a letter of a script without spaces between words: Chinese, Japanese, Thai,
/// Lao, Burmese and Khmer. Korean counts too, because it joins particles to their words.
pub fn is_unspaced(character: char) -> bool {
    matches!(
        character,
        '\u{E00}'..='\u{EFF}' | '\u{1000}'..='\u{109F}' | '\u{1100}'..='\u{11FF}' | '\u{1780}'..='\u{17FF}'
            | '\u{3005}'..='\u{3007}' | '\u{3040}'..='\u{31FF}' | '\u{3400}'..='\u{9FFF}' | '\u{AC00}'..='\u{D7FF}'
            | '\u{F900}'..='\u{FAFF}' | '\u{FF66}'..='\u{FFDC}' | '\u{20000}'..='\u{3FFFF}'
    ) && is_word_character(character)
}

/// Returns the byte ranges of the words: runs of letters and digits, including combining marks and
/// inner invisible characters. In a script without spaces, such as Chinese, each character is a
/// word.
pub fn words(text: &str) -> Vec<Range<usize>> {
    let mut words: Vec<Range<usize>> = Vec::new();
    let mut is_open = false;
    for (start, grapheme) in text.grapheme_indices(true) {
        let Some(first) = grapheme.chars().find(|c| !is_invisible(*c)) else {
            continue;
        };
        let continues = is_word_character(first) && !is_unspaced(first);
        match words.last_mut() {
            Some(word) if is_open && continues => word.end = start + grapheme.len(),
            _ if is_word_character(first) => words.push(start..start + grapheme.len()),
            _ => {}
        }
        is_open = continues;
    }
    words
}

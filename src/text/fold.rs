//! Folds text for comparison, by removing differences of case, accents, character width and
//! invisible characters.

use unicode_normalization::UnicodeNormalization;

/// Returns the folded text: `José`, `JOSE` and `ｊｏｓｅ` all give `jose`.
pub fn fold(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let mut folded = String::with_capacity(text.len());
    for character in text.nfkd().flat_map(char::to_lowercase) {
        match plain_letters(character) {
            Some(letters) => folded.push_str(letters),
            None if is_accent(character) || is_invisible(character) => {}
            None => folded.push(character),
        }
    }
    folded.nfc().collect()
}

/// Writes a digit of Arabic, Persian or Devanagari in ASCII. Other characters stay.
pub fn ascii_digit(character: char) -> char {
    match character {
        '\u{660}'..='\u{669}' | '\u{6F0}'..='\u{6F9}' => {
            char::from(b'0' + (character as u32 % 16) as u8)
        }
        '\u{966}'..='\u{96F}' => char::from(b'0' + (character as u32 - 0x966) as u8),
        _ => character,
    }
}

/// Returns true for soft hyphens, zero-width spaces and joiners, direction marks, variation
/// selectors, tag characters and fillers. An ordinary space does not count.
pub fn is_invisible(character: char) -> bool {
    matches!(
        character,
        '\u{AD}' | '\u{34F}' | '\u{61C}' | '\u{115F}' | '\u{1160}' | '\u{180B}'..='\u{180F}'
            | '\u{200B}'..='\u{200F}' | '\u{202A}'..='\u{202E}' | '\u{2060}'..='\u{206F}' | '\u{3164}'
            | '\u{FE00}'..='\u{FE0F}' | '\u{FEFF}' | '\u{FFA0}' | '\u{E0000}'..='\u{E0FFF}'
    )
}

/// Returns true for a combining mark that writers often omit, such as the accent of `é`. Indic
/// vowel signs and Japanese voicing marks do not count, because they distinguish words.
fn is_accent(character: char) -> bool {
    matches!(
        character,
        '\u{300}'..='\u{36F}' | '\u{1AB0}'..='\u{1AFF}' | '\u{1DC0}'..='\u{1DFF}' | '\u{FE20}'..='\u{FE2F}'
            // Hebrew and Arabic vowel points, which are optional in writing, and the Arabic
            // tatweel.
            | '\u{591}'..='\u{5BD}' | '\u{5BF}' | '\u{5C1}' | '\u{5C2}' | '\u{5C7}'
            | '\u{640}' | '\u{64B}'..='\u{65F}' | '\u{670}'
    )
}

/// Returns the replacement for a character that Unicode does not decompose, such as `o` for `ø`.
fn plain_letters(character: char) -> Option<&'static str> {
    Some(match character {
        'ß' => "ss",
        'æ' => "ae",
        'œ' => "oe",
        'þ' => "th",
        'ø' => "o",
        'ł' => "l",
        'đ' | 'ð' => "d",
        'ħ' => "h",
        'ı' => "i",
        'ς' => "σ",
        '‘' | '’' | 'ʼ' => "'",
        _ => return None,
    })
}

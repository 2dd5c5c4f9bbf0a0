//! Measures a `jsonb` value without printing it. Its stored size says little about its text:
//! `1e131071` is stored in 12 bytes, and printed with 131,072 digits.

use super::jsonb_format::{self, JsonbElement};

pub struct JsonbExtent {
    /// About the number of bytes that COPY writes for the value.
    pub text: usize,
    /// The number of nested arrays and objects.
    pub depth: usize,
}

impl JsonbExtent {
    pub fn of(value: JsonbElement) -> JsonbExtent {
        let mut extent = JsonbExtent { text: 0, depth: 0 };
        // The containers to visit, each with its level. Recursion could overflow the stack.
        let mut open = Vec::new();
        extent.add(value, 1, &mut open);
        while let Some((container, level)) = open.pop() {
            pgrx::check_for_interrupts();
            extent.depth = extent.depth.max(level);
            for child in jsonb_format::all_children(container) {
                extent.add(child, level + 1, &mut open);
            }
        }
        extent
    }

    fn add<'a>(
        &mut self,
        value: JsonbElement<'a>,
        level: usize,
        open: &mut Vec<(&'a [u8], usize)>,
    ) {
        // Count quotes or brackets, and a separator.
        self.text += 4;
        match value {
            JsonbElement::Text(text) => self.text += escaped_length(text),
            JsonbElement::Number(number) => self.text += digits(number).unwrap_or(0),
            JsonbElement::Bool(_) | JsonbElement::Null => self.text += 3,
            JsonbElement::Container(container) => open.push((container, level)),
        }
    }
}

/// JSON escapes a byte with up to six characters, and COPY doubles the backslash.
fn escaped_length(text: &[u8]) -> usize {
    let is_escaped = |byte: &&u8| (**byte < b' ') | (**byte == b'"') | (**byte == b'\\');
    text.len() + 6 * text.iter().filter(is_escaped).count()
}

/// Reads the number of digits from the header of a `numeric`: its scale, and its weight, which
/// counts the groups of four digits before the point. `numeric.c` describes both forms.
fn digits(number: &[u8]) -> Option<usize> {
    let has_long_length = jsonb_format::word(number, 0) == Some((number.len() << 2) as u32);
    let words = number
        .get(if has_long_length { 4 } else { 1 }..)?
        .as_chunks::<2>()
        .0;
    let header = u16::from_ne_bytes(*words.first()?);

    let (scale, weight) = if header & 0xC000 == 0x8000 {
        (
            (header >> 7) & 0x3F,
            (header & 0x3F) as i16 - (header & 0x40) as i16,
        )
    } else {
        (header & 0x3FFF, i16::from_ne_bytes(*words.get(1)?))
    };
    Some(usize::from(scale) + 4 * weight.max(0) as usize + 2)
}

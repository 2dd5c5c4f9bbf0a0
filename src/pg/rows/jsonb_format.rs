//! Writes and prints the stored form of `jsonb`. PostgreSQL's general functions allocate memory for
//! each value, which slows the auditing of wide rows. `utils/jsonb.h` describes the form, and
//! pg_upgrade requires it to stay the same in every version. The test is
//! `recorded_rows_are_what_to_jsonb_makes_of_them_in_utc`.
//!
//! A container has a header, an entry with the kind and length of each child, and then the
//! children's bytes. The children of an object are its keys, followed by its values.

use crate::error;

const SCALAR: u32 = 0x1000_0000;
const OBJECT: u32 = 0x2000_0000;
const ARRAY: u32 = 0x4000_0000;
/// The bits of a header with the count, and those of an entry with the length.
const SIZE: u32 = 0x0FFF_FFFF;
/// Marks an entry that stores its child's end offset instead of its length, as every 32nd does.
const HAS_END: u32 = 0x8000_0000;

#[derive(Clone, Copy, PartialEq)]
pub enum JsonbElement<'a> {
    /// A string in the database's encoding.
    Text(&'a [u8]),
    /// A finite `numeric` with its header of four bytes.
    Number(&'a [u8]),
    Bool(bool),
    Null,
    Container(&'a [u8]),
}

/// Returns the container of an object. The keys must differ, and be ordered by their lengths and
/// then by their bytes.
pub fn object(members: &[(&[u8], JsonbElement)]) -> Vec<u8> {
    debug_assert!(members.is_sorted_by_key(|(key, _)| (key.len(), *key)));
    let mut writer = ContainerWriter::new(OBJECT | members.len() as u32, 2 * members.len());
    members
        .iter()
        .for_each(|(key, _)| writer.add(JsonbElement::Text(key)));
    members.iter().for_each(|(_, value)| writer.add(*value));
    writer.bytes
}

/// Returns the container of an array.
pub fn array<'a>(elements: impl ExactSizeIterator<Item = JsonbElement<'a>>) -> Vec<u8> {
    let mut writer = ContainerWriter::new(ARRAY | elements.len() as u32, elements.len());
    elements.for_each(|element| writer.add(element));
    writer.bytes
}

struct ContainerWriter {
    bytes: Vec<u8>,
    /// The offset in `bytes` of the first child's content.
    start: usize,
    written: usize,
}

impl ContainerWriter {
    fn new(header: u32, children: usize) -> ContainerWriter {
        let start = 4 + 4 * children;
        let mut bytes = Vec::with_capacity(start + 512);
        bytes.extend_from_slice(&header.to_ne_bytes());
        bytes.resize(start, 0);
        ContainerWriter {
            bytes,
            start,
            written: 0,
        }
    }

    fn add(&mut self, child: JsonbElement) {
        let (kind, alignment, content): (u32, usize, &[u8]) = match child {
            JsonbElement::Text(text) => (0, 1, text),
            JsonbElement::Number(number) => (1, 4, number),
            JsonbElement::Bool(value) => (2 + u32::from(value), 1, &[]),
            JsonbElement::Null => (4, 1, &[]),
            JsonbElement::Container(container) => (5, 4, container),
        };

        let before = self.bytes.len();
        self.bytes.resize(before.next_multiple_of(alignment), 0);
        self.bytes.extend_from_slice(content);
        if self.bytes.len() > SIZE as usize {
            error::raise(error::audit::large_image(SIZE));
        }

        let size = match self.written % 32 {
            0 => HAS_END | (self.bytes.len() - self.start) as u32,
            _ => (self.bytes.len() - before) as u32,
        };
        self.written += 1;
        self.bytes[4 * self.written..][..4].copy_from_slice(&((kind << 28) | size).to_ne_bytes());
    }
}

/// Returns a whole `jsonb` as the child of another. A scalar is stored as an array of one element.
pub fn as_child(container: &[u8]) -> JsonbElement<'_> {
    let scalar = word(container, 0).filter(|header| header & SCALAR != 0);
    scalar
        .and_then(|_| children(container, 1)?.pop())
        .unwrap_or(JsonbElement::Container(container))
}

/// Returns the number of an object's members. Other documents have none.
pub fn member_count(container: &[u8]) -> usize {
    word(container, 0)
        .filter(|header| header & OBJECT != 0)
        .map_or(0, |header| (header & SIZE) as usize)
}

/// Checks whether an object has the key `""`, which is its first because shorter keys come first.
pub fn has_empty_key(container: &[u8]) -> bool {
    member_count(container) > 0 && word(container, 1).is_some_and(|entry| entry & SIZE == 0)
}

/// Returns the keys and values of an object, in the order that [`object`] takes.
pub fn members(container: &[u8]) -> Vec<(&[u8], JsonbElement<'_>)> {
    let children = children(container, 2 * member_count(container)).unwrap_or_default();
    let (keys, values) = children.split_at(children.len() / 2);
    let members = keys
        .iter()
        .zip(values)
        .filter_map(|(key, value)| match key {
            JsonbElement::Text(key) => Some((*key, *value)),
            _ => None,
        });
    members.collect()
}

/// Returns the elements of an array, or the keys and then the values of an object.
pub fn all_children(container: &[u8]) -> Vec<JsonbElement<'_>> {
    let header = word(container, 0).unwrap_or(0);
    let count = (header & SIZE) as usize * if header & OBJECT == 0 { 1 } else { 2 };
    children(container, count).unwrap_or_default()
}

pub fn word(bytes: &[u8], place: usize) -> Option<u32> {
    Some(u32::from_ne_bytes(*bytes.get(4 * place..)?.first_chunk()?))
}

fn children(container: &[u8], count: usize) -> Option<Vec<JsonbElement<'_>>> {
    let content = container.get(4 + 4 * count..)?;
    let (mut children, mut start) = (Vec::with_capacity(count), 0_usize);
    for place in 0..count {
        let entry = word(container, 1 + place)?;
        let end = (entry & SIZE) as usize + if entry & HAS_END == 0 { start } else { 0 };
        let aligned = start.next_multiple_of(4);
        children.push(match (entry >> 28) & 7 {
            0 => JsonbElement::Text(content.get(start..end)?),
            1 => JsonbElement::Number(content.get(aligned..end)?),
            kind @ (2 | 3) => JsonbElement::Bool(kind == 3),
            4 => JsonbElement::Null,
            _ => JsonbElement::Container(content.get(aligned..end)?),
        });
        start = end;
    }
    Some(children)
}

/// Returns `prefix` and the text that `jsonb_out` writes in a UTF8 database. Returns `None` for the
/// documents that are left to PostgreSQL: all but objects of scalars, and those with a number of
/// extreme size.
pub fn print(prefix: &[u8], container: &[u8]) -> Option<Vec<u8>> {
    let count = (word(container, 0).filter(|header| header & OBJECT != 0)? & SIZE) as usize;
    let children = children(container, 2 * count)?;
    let mut text = Vec::with_capacity(container.len() + 16);
    text.extend_from_slice(prefix);
    text.push(b'{');
    for place in 0..count {
        if place > 0 {
            text.extend_from_slice(b", ");
        }
        print_scalar(children[place], &mut text)?;
        text.extend_from_slice(b": ");
        print_scalar(children[count + place], &mut text)?;
    }
    text.push(b'}');
    Some(text)
}

fn print_scalar(child: JsonbElement, text: &mut Vec<u8>) -> Option<()> {
    // A fold without an early exit compiles to vector instructions.
    let is_escaped =
        |any: bool, byte: &u8| any | (*byte < b' ') | (*byte == b'"') | (*byte == b'\\');
    match child {
        JsonbElement::Text(string) if string.iter().fold(false, is_escaped) => {
            serde_json::to_writer(text, str::from_utf8(string).ok()?).ok()?
        }
        JsonbElement::Text(string) => {
            text.push(b'"');
            text.extend_from_slice(string);
            text.push(b'"');
        }
        JsonbElement::Number(number) => print_number(number, text)?,
        JsonbElement::Bool(true) => text.extend_from_slice(b"true"),
        JsonbElement::Bool(false) => text.extend_from_slice(b"false"),
        JsonbElement::Null => text.extend_from_slice(b"null"),
        JsonbElement::Container(_) => return None,
    }
    Some(())
}

/// Prints the short form of a `numeric`: 16 bits with sign, scale and weight, and then groups of
/// four digits.
fn print_number(number: &[u8], text: &mut Vec<u8>) -> Option<()> {
    let (header, groups) = number.get(4..)?.as_chunks::<2>().0.split_first()?;
    let header = u16::from_ne_bytes(*header);
    if word(number, 0)? as usize != number.len() << 2 || header & 0xC000 != 0x8000 {
        return None;
    }

    let scale = i32::from((header >> 7) & 0x3F);
    let weight = i32::from(header & 0x3F) - i32::from(header & 0x40);
    let digit = |power: i32| {
        let place = usize::try_from(weight - power.div_euclid(4)).ok();
        let group = place
            .and_then(|place| groups.get(place))
            .map_or(0, |group| u16::from_ne_bytes(*group));
        b'0' + (group / [1, 10, 100, 1000][power.rem_euclid(4) as usize] % 10) as u8
    };

    if header & 0x2000 != 0 {
        text.push(b'-');
    }
    let highest = (1..4 * weight + 4).rfind(|power| digit(*power) != b'0');
    for power in (-scale..highest.unwrap_or(0) + 1).rev() {
        if power == -1 {
            text.push(b'.');
        }
        text.push(digit(power));
    }
    Some(())
}

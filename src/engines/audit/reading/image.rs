//! Splits an image (a row as a JSON object, as an audit log stores it) into its columns. Contains
//! no calls to PostgreSQL.
//!
//! An image has `null` both for SQL NULL and for JSON's null in a `json` or `jsonb` column. It marks
//! the second kind under the empty key, which no column can have: `{"": {"a": null}, "a": null}`.
//! The new image of an UPDATE also lists there the excluded columns that it changed:
//! `{"": {"password": true}}`. Only an undo and `restore_row` read these marks.

use crate::attachment::argument;
use std::collections::BTreeMap;

/// Maps each column name to its value's JSON text. The values are not parsed, so they can be nested
/// to any depth.
pub type Image = BTreeMap<String, String>;

/// Stands for JSON's null in the result of [`parse_exactly`]. It is valid JSON, but differs as text
/// from the `null` of SQL NULL.
pub const JSON_NULL: &str = "null ";

/// Parses a `jsonb` value as PostgreSQL prints it. Returns `None` unless it is a non-empty object.
pub fn parse(text: &str) -> Option<Image> {
    let mut image = members(text)?;
    image.remove("");
    Some(image)
}

/// Works like [`parse`], but gives the columns that have JSON's null the value [`JSON_NULL`].
pub fn parse_exactly(text: &str) -> Option<Image> {
    let mut image = members(text)?;
    let mark = image.remove("").and_then(|mark| members(&mark));
    for name in mark.iter().flat_map(Image::keys) {
        if let Some(value) = image.get_mut(name).filter(|value| *value == "null") {
            *value = JSON_NULL.to_owned();
        }
    }
    Some(image)
}

/// Returns the excluded columns that an UPDATE changed, given the text of its new image.
pub fn unlogged_changes(text: &str) -> Vec<String> {
    // The empty key sorts first, so most images need not be parsed.
    let mark = text.strip_prefix(r#"{"": "#).and_then(members);
    let changed = mark
        .into_iter()
        .flatten()
        .filter(|(_, mark)| mark == "true");
    changed.map(|(name, _)| name).collect()
}

/// Works like [`json`], but marks the columns that have the value [`JSON_NULL`].
pub fn json_exactly(mut image: Image) -> String {
    let nulls = image.iter().filter(|(_, value)| *value == JSON_NULL);
    let mark: Image = nulls
        .map(|(name, value)| (name.clone(), value.clone()))
        .collect();
    if !mark.is_empty() {
        image.insert(String::new(), json(&mark));
    }
    json(&image)
}

fn members(text: &str) -> Option<Image> {
    let mut rest = text.strip_prefix('{')?;
    let mut image = Image::new();
    loop {
        let (name, behind) = rest.split_at(length(rest)?);
        let behind = behind.strip_prefix(": ")?;
        let (value, behind) = behind.split_at(length(behind)?);
        let name = match name.strip_circumfix('"', '"') {
            Some(plain) if !plain.contains('\\') => plain.to_owned(),
            _ => serde_json::from_str(name).ok()?,
        };
        image.insert(name, value.to_owned());
        match behind.strip_prefix(", ") {
            Some(next) => rest = next,
            None => return Some(image),
        }
    }
}

/// Returns the length in bytes of the JSON key or value at the start of `text`, such as 6 for
/// `[1, 2], "b": 3}`.
fn length(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    let mut is_string = false;
    let mut is_escaped = false;
    text.bytes().position(|byte| {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => is_string = !is_string,
            _ if is_string => (),
            b',' | b':' | b'}' | b']' if depth == 0 => return true,
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth -= 1,
            _ => (),
        }
        false
    })
}

/// Returns the image as a JSON object.
pub fn json(image: &Image) -> String {
    let pairs = image
        .iter()
        .map(|(name, value)| format!("{}:{value}", argument::write(name)));
    format!("{{{}}}", pairs.collect::<Vec<_>>().join(","))
}

/// Removes the quotes and escapes of a JSON string, as `->>` does. Other values, including `null`,
/// are returned unchanged.
pub fn plain_text(value: &str) -> String {
    if value.starts_with('"')
        && let Ok(text) = serde_json::from_str(value)
    {
        return text;
    }
    value.to_owned()
}

#[cfg(test)]
mod images {
    use super::*;

    #[test]
    fn brackets_and_quotes_in_strings_end_no_value() {
        let image = parse(r#"{"a\": ": "}, \"\\", "b": [{"c": "]"}, 1], "d": null}"#);
        let pairs = [
            (r#"a": "#, r#""}, \"\\""#),
            ("b", r#"[{"c": "]"}, 1]"#),
            ("d", "null"),
        ];
        assert_eq!(
            image,
            Some(
                pairs
                    .map(|(name, value)| (name.into(), value.into()))
                    .into()
            )
        );
    }

    #[test]
    fn the_two_kinds_of_marks_are_told_apart() {
        let text = r#"{"": {"a": null, "pin": true}, "a": null, "b": true}"#;
        assert_eq!(unlogged_changes(text), ["pin"]);
        assert_eq!(parse_exactly(text).unwrap()["a"], JSON_NULL);
        assert!(unlogged_changes(r#"{"b": true}"#).is_empty());
    }

    #[test]
    fn other_documents_are_no_images() {
        assert_eq!(
            ["{}", "[{\"a\": 1}]", "null"].map(parse),
            [None, None, None]
        );
    }
}

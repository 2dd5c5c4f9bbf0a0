//! Splits a row's JSON object into its columns. Contains no calls to PostgreSQL.

use crate::attachment::argument;
use std::collections::BTreeMap;

/// The JSON text of each recorded value of a row. The values are not parsed, so they can be nested to any depth.
pub type Image = BTreeMap<String, String>;

/// Reads the text of a `jsonb`. Returns `None` unless it is an object with a key.
pub fn parse(text: &str) -> Option<Image> {
    let mut rest = text.strip_prefix('{')?;
    let mut image = Image::new();
    loop {
        let (name, behind) = rest.split_at(length(rest)?);
        let behind = behind.strip_prefix(": ")?;
        let (value, behind) = behind.split_at(length(behind)?);
        image.insert(serde_json::from_str(name).ok()?, value.to_owned());
        match behind.strip_prefix(", ") {
            Some(next) => rest = next,
            None => return Some(image),
        }
    }
}

/// Returns the length of the key or value with which the text begins.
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

/// Returns a JSON value as the operator `->>` does.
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
    fn other_documents_are_no_images() {
        assert_eq!(
            ["{}", "[{\"a\": 1}]", "null"].map(parse),
            [None, None, None]
        );
    }
}

//! Parses users' JSON documents into Rust types that validate their values.

use serde::de::DeserializeOwned;
use serde_path_to_error::Segment;

/// Parses a document. An error has the path and the reason, as in `$.count: invalid type: …`.
pub fn parse<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let document = &mut serde_json::Deserializer::from_str(text);
    serde_path_to_error::deserialize(document).map_err(|failure| {
        let step = |step: &Segment| match step {
            Segment::Seq { index } => format!("[{index}]"),
            step => format!(".{step}"),
        };
        let path: String = failure.path().iter().map(step).collect();
        let reason = failure.inner().to_string();
        // Remove serde's "at line 1 column 9", because the JSON path is more useful.
        let reason = reason.split(" at line ").next().unwrap_or_default();
        format!("${path}: {reason}")
    })
}

/// Implements `TryFrom` with a validation, for types with `#[serde(try_from = …)]`. Each entry has
/// the source and target types, the condition, the error message and the result:
///
/// `u32 => Count, |value| value > 0, "{value} is not positive", Count(value);`
macro_rules! checked {
    ($($source:ty => $type:ident, |$value:ident| $condition:expr, $message:literal, $result:expr;)*) => {$(
        impl TryFrom<$source> for $type {
            type Error = String;
            fn try_from($value: $source) -> Result<$type, String> {
                if $condition { Ok($result) } else { Err(format!($message)) }
            }
        }
    )*};
}
pub(crate) use checked;

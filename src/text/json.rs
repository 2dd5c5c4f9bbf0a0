//! Reads JSON documents of users into checked types.

use serde::de::DeserializeOwned;
use serde_path_to_error::Segment;

/// Reads a user's JSON text, or returns where it departs from the type, and how.
pub fn parse<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let document = &mut serde_json::Deserializer::from_str(text);
    serde_path_to_error::deserialize(document).map_err(|failure| {
        let step = |step: &Segment| match step {
            Segment::Seq { index } => format!("[{index}]"),
            step => format!(".{step}"),
        };
        let path: String = failure.path().iter().map(step).collect();
        let reason = failure.inner().to_string();
        // The place in the text says less than the path.
        let reason = reason.split(" at line ").next().unwrap_or_default();
        format!("${path}: {reason}")
    })
}

/// Defines how serde reads values of checked types: the type that it reads first, a condition, what to say if it is not
/// met, and the value.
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

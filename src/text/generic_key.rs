//! Pairs the two columns of a polymorphic key by their names, for the undo and the export.
//!
//! `owner_id` has a row's id, and `owner_type` the name of that row's model. In Django's generic
//! foreign key, `object_id` has the id, and `content_type_id` references the *content type*, which
//! names the model.

use super::secret::words;
use super::words::{GENERIC_KEY_WORDS, ID_ENDINGS, TABLE_SELECTORS};

pub const CONTENT_TYPES: &str = "django_content_type";

/// Returns the words before `id`, `uuid` or `pk`, if the column's name has such an ending.
pub fn stem(column: &str) -> Option<Vec<String>> {
    let mut stem = words(column);
    stem.pop_if(|last| ID_ENDINGS.contains(&last.as_str()))?;
    (!stem.is_empty()).then_some(stem)
}

/// Returns the words of a [`stem`] that both columns of a generic key share: `target` for
/// `target_object_id` and `target_content_type_id`, and none for `object_id` and `content_type_id`.
fn role(stem: &[String]) -> &[String] {
    let last = stem
        .iter()
        .rposition(|word| !GENERIC_KEY_WORDS.contains(&word.as_str()));
    &stem[..last.map_or(0, |index| index + 1)]
}

/// Checks whether a [`stem`] is that of `content_type_id`, `target_content_type_id` or
/// `target_ct_id`.
pub fn names_content_type(stem: &[String]) -> bool {
    stem.ends_with(&["content", "type"].map(String::from)) || stem.ends_with(&["ct".to_owned()])
}

/// Checks whether `other` is named like the content type of the generic key `column`, as
/// `target_ct_id` and `target_type_id` are for `target_id`.
pub fn is_content_type_of(other: &str, column: &str) -> bool {
    let is_type = |stem: &[String]| {
        stem.last()
            .is_some_and(|last| last == "type" || last == "ct")
    };
    stem(other)
        .zip(stem(column))
        .is_some_and(|(other, own)| is_type(&other) && !is_type(&own) && role(&other) == role(&own))
}

/// Checks whether `other` says to which table the column refers, as `owner_type` does for
/// `owner_id` and `owner`.
pub fn is_type_of(other: &str, column: &str) -> bool {
    let mut stem = words(other);
    let own = words(column);
    stem.pop_if(|last| last == "type").is_some()
        && !stem.is_empty()
        && other != column
        && own
            .strip_prefix(&stem[..])
            .is_some_and(|rest| rest.len() <= 1)
}

/// Checks whether `other` is named like any column that says which table the id `column` refers to.
/// For `target_id`, these include `target_type`, `target_kind` and `target_ct_id`.
pub fn selects_table_of(other: &str, column: &str) -> bool {
    let mut other = stem(other).unwrap_or_else(|| words(other));
    let ending = other.pop_if(|last| TABLE_SELECTORS.contains(&last.as_str()));
    // A column that is only called `type` or `kind` describes its own row.
    ending.is_some_and(|ending| ending == "ct" || !other.is_empty())
        && stem(column).is_some_and(|own| role(&own) == role(&other))
}

//! Recognizes the two columns of Django's generic foreign key by their names. `object_id` has a
//! row's id, and `content_type_id` references the *content type*, which names that row's model.

use super::secret::words;

pub const CONTENT_TYPES: &str = "django_content_type";

/// Returns the words before `id` or `pk`, if the column's name has such an ending.
pub fn stem(column: &str) -> Option<Vec<String>> {
    let mut stem = words(column);
    stem.pop_if(|last| last == "id" || last == "pk")?;
    (!stem.is_empty()).then_some(stem)
}

/// Returns the words of a [`stem`] that both columns of a generic key share: `target` for
/// `target_object_id` and `target_content_type_id`, and none for `object_id` and `content_type_id`.
pub fn role(stem: &[String]) -> &[String] {
    let generic = ["object", "obj", "content", "type", "ct"];
    let last = stem
        .iter()
        .rposition(|word| !generic.contains(&word.as_str()));
    &stem[..last.map_or(0, |index| index + 1)]
}

/// Checks whether a [`stem`] is that of `content_type_id` or `target_content_type_id`.
pub fn names_content_type(stem: &[String]) -> bool {
    stem.ends_with(&["content", "type"].map(String::from))
}

/// Checks whether `other` is named like the content type of the generic key `column`.
pub fn is_content_type_of(other: &str, column: &str) -> bool {
    stem(other).zip(stem(column)).is_some_and(|(other, own)| {
        names_content_type(&other) && !names_content_type(&own) && role(&other) == role(&own)
    })
}

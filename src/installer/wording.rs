//! Reads definitions as PostgreSQL writes them.

/// Checks whether `name` is a whole word of `text`.
pub fn mentions(text: &str, name: &str) -> bool {
    let mut words = text.split(|letter: char| letter != '_' && !letter.is_alphanumeric());
    text.contains(name) && words.any(|word| word == name)
}

/// Returns the words of a statement, but for the names of schemas. A module may have a table that is named like its schema.
pub fn names_in(code: &str) -> impl Iterator<Item = &str> {
    let is_border = |letter: char| !"_.\"".contains(letter) && !letter.is_alphanumeric();
    let names = code
        .split(is_border)
        .filter_map(|name| name.rsplit('.').next());
    names
        .flat_map(|name| name.split('"'))
        .filter(|name| !name.is_empty())
}

/// Checks whether the relation is `name`, or is named like one that an engine keeps beside it.
pub fn is_or_serves(relation: &str, name: &str) -> bool {
    relation
        .strip_prefix(name)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('_'))
}

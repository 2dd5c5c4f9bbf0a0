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
pub fn is_named_after(relation: &str, name: &str) -> bool {
    relation.starts_with(name) && prefixes(relation).any(|prefix| prefix == name)
}

/// Returns a relation's name, and each beginning of it that an underscore follows.
pub fn prefixes(relation: &str) -> impl Iterator<Item = &str> {
    let ends = relation.match_indices('_').map(|(end, _)| end);
    ends.map(|end| &relation[..end]).chain([relation])
}

/// Returns the word before each opening parenthesis.
pub fn called_in(code: &str) -> impl Iterator<Item = &str> {
    let is_border = |letter: char| letter != '_' && !letter.is_alphanumeric();
    code.match_indices('(')
        .filter_map(move |(end, _)| code[..end].rsplit(is_border).next())
}

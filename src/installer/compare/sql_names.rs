//! Searches SQL text for names, without parsing it. Literals and comments are searched too.

/// Checks whether `name` is a whole word of `text`.
pub fn mentions(text: &str, name: &str) -> bool {
    let mut words = text.split(|letter: char| letter != '_' && !letter.is_alphanumeric());
    text.contains(name) && words.any(|word| word == name)
}

/// Returns the words of a statement without their qualifiers: `spaces.posts` gives only `posts`.
/// Otherwise the schema `spaces` would be mistaken for the table `spaces`.
pub fn names_in(code: &str) -> impl Iterator<Item = &str> {
    let is_border = |letter: char| !"_.\"".contains(letter) && !letter.is_alphanumeric();
    let names = code
        .split(is_border)
        .filter_map(|name| name.rsplit('.').next());
    names
        .flat_map(|name| name.split('"'))
        .filter(|name| !name.is_empty())
}

/// Checks whether `relation` is `name` or begins with `<name>_`. A feature's internal tables are
/// named that way, such as `audit_logs_seal` for `audit_logs`.
pub fn is_named_after(relation: &str, name: &str) -> bool {
    relation.starts_with(name) && prefixes(relation).any(|prefix| prefix == name)
}

/// Returns `audit`, `audit_logs` and `audit_logs_seal` for the relation `audit_logs_seal`.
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

//! Reads definitions as PostgreSQL writes them.

/// Returns the function and the arguments of a trigger that calls the extension.
pub fn engine_call(trigger: &str) -> Option<(&str, &str)> {
    trigger
        .split_once(" EXECUTE FUNCTION community_core.")?
        .1
        .split_once('(')
}

/// Checks whether `name` is a whole word of `text`.
pub fn mentions(text: &str, name: &str) -> bool {
    let mut words = text.split(|letter: char| letter != '_' && !letter.is_alphanumeric());
    text.contains(name) && words.any(|word| word == name)
}

//! Finds the string literals in a user's SQL.

/// Returns the contents of the literals in `sql`, without those of comments and quoted names. A
/// doubled apostrophe splits its literal in two.
pub fn of(mut sql: &str) -> Vec<&str> {
    let mut literals = Vec::new();
    while let Some(start) = sql.find(['\'', '"', '$', '-', '/']) {
        sql = &sql[start..];
        let (open, close) = match sql.as_bytes() {
            [b'-', b'-', ..] => ("--", "\n"),
            [b'/', b'*', ..] => ("/*", "*/"),
            [b'\'' | b'"', ..] => (&sql[..1], &sql[..1]),
            _ => dollar_quote(sql).map_or((&sql[..1], ""), |quote| (quote, quote)),
        };
        let rest = &sql[open.len()..];
        let (content, after) = rest.split_once(close).unwrap_or((rest, ""));
        if close.starts_with(['\'', '$']) {
            literals.push(content);
        }
        sql = after;
    }
    literals
}

/// Returns the `$$` or `$tag$` with which `sql` begins.
fn dollar_quote(sql: &str) -> Option<&str> {
    let (tag, _) = sql.strip_prefix('$')?.split_once('$')?;
    let is_tag = tag.chars().all(|one| one.is_alphanumeric() || one == '_');
    is_tag.then(|| &sql[..tag.len() + 2])
}

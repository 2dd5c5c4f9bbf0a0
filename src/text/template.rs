//! Fills the placeholders of an SQL template, such as `<log>`.

/// Replaces each `<name>` for which `value` returns a text, and keeps the rest, such as the
/// operator `<>`. Inserted text is not searched again, so a table may be named `"<log>"`.
pub fn fill(statement: &str, value: impl Fn(&str) -> Option<String>) -> String {
    let mut parts = statement.split('<');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part
            .split_once('>')
            .and_then(|(placeholder, rest)| Some((value(placeholder)?, rest)))
        {
            Some((text, rest)) => filled.extend([&text, rest]),
            None => filled.extend(["<", part]),
        }
    }
    filled
}

/// Replaces placeholders of any spelling: with `("@schema@", "forum")`, `@schema@.posts` gives
/// `forum.posts`. Inserted text is not searched again. If two placeholders overlap, the one that
/// begins first is replaced.
pub fn substitute(template: &str, values: &[(&str, &str)]) -> String {
    let ranges = values.iter().flat_map(|(placeholder, value)| {
        template
            .match_indices(placeholder)
            .map(move |(start, _)| (start..start + placeholder.len(), *value))
    });
    let mut ranges: Vec<_> = ranges.collect();
    ranges.sort_by_key(|(range, _)| range.start);

    let mut filled = String::with_capacity(template.len());
    let mut done = 0;
    for (range, value) in ranges {
        if range.start >= done {
            filled.extend([&template[done..range.start], value]);
            done = range.end;
        }
    }
    filled + &template[done..]
}

#[cfg(test)]
mod placeholders {
    #[test]
    fn operators_and_inserted_names_are_not_placeholders() {
        let value = |placeholder: &str| (placeholder == "log").then(|| "\"<log>\"".to_owned());
        assert_eq!(
            super::fill("<log> <> 1 < 2 <log>", value),
            "\"<log>\" <> 1 < 2 \"<log>\""
        );
    }
}

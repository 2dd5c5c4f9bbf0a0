//! Fills the named holes of a statement, such as `<log>`.

/// Replaces each hole for which `value` has a text. That text is not searched for holes, so it can be any name.
pub fn fill(statement: &str, value: impl Fn(&str) -> Option<String>) -> String {
    let mut parts = statement.split('<');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part
            .split_once('>')
            .and_then(|(hole, rest)| Some((value(hole)?, rest)))
        {
            Some((text, rest)) => filled.extend([&text, rest]),
            None => filled.extend(["<", part]),
        }
    }
    filled
}

#[cfg(test)]
mod holes_of_statements {
    #[test]
    fn operators_and_filled_names_are_no_holes() {
        let value = |hole: &str| (hole == "log").then(|| "\"<log>\"".to_owned());
        assert_eq!(
            super::fill("<log> <> 1 < 2 <log>", value),
            "\"<log>\" <> 1 < 2 \"<log>\""
        );
    }
}

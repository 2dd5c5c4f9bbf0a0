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

/// As [`fill`], for holes of any spelling, such as `@schema@`. Of two overlapping holes, the one that begins first is filled.
pub fn substitute(template: &str, values: &[(&str, &str)]) -> String {
    let places = values.iter().flat_map(|(hole, value)| {
        template
            .match_indices(hole)
            .map(move |(start, _)| (start..start + hole.len(), *value))
    });
    let mut places: Vec<_> = places.collect();
    places.sort_by_key(|(place, _)| place.start);
    let mut filled = String::with_capacity(template.len());
    let mut done = 0;
    for (place, value) in places {
        if place.start >= done {
            filled.extend([&template[done..place.start], value]);
            done = place.end;
        }
    }
    filled + &template[done..]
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

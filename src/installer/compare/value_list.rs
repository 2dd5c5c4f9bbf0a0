//! Compares lists of values in CHECK constraints and enum types. An application may extend them.

/// Checks whether `found` lists all values of `wanted`, possibly more, and is otherwise the same.
pub fn extends(found: &str, wanted: &str) -> bool {
    match (ValueList::of(found), ValueList::of(wanted)) {
        (Some(found), Some(wanted)) => {
            found.is_like(&wanted)
                && wanted
                    .values
                    .iter()
                    .all(|value| found.values.contains(value))
        }
        _ => false,
    }
}

/// Returns `wanted` with the additional values of `found` appended to its list. Returns it
/// unchanged if the two differ outside their lists.
pub fn merged(found: &str, wanted: &str) -> String {
    match (ValueList::of(found), ValueList::of(wanted)) {
        (Some(found), Some(mut wanted)) if found.is_like(&wanted) => {
            let more = found
                .values
                .into_iter()
                .filter(|value| !wanted.values.contains(value));
            let more: Vec<_> = more.collect();
            wanted.values.extend(more);
            format!(
                "{}{}{}",
                wanted.before,
                wanted.values.join(", "),
                wanted.after
            )
        }
        _ => wanted.to_owned(),
    }
}

struct ValueList<'a> {
    before: &'a str,
    values: Vec<&'a str>,
    after: &'a str,
}

impl<'a> ValueList<'a> {
    /// Parses the list in `CHECK (kind = ANY (ARRAY['a'::text, 'b'::text]))`, or the labels
    /// `'a', 'b'` of an enum type.
    fn of(definition: &'a str) -> Option<ValueList<'a>> {
        let start = match definition.find("ARRAY[") {
            Some(start) => start + "ARRAY[".len(),
            None if definition.starts_with('\'') => 0,
            None => return None,
        };

        let mut values = Vec::new();
        let mut first = start;
        let mut is_quoted = false;
        for (position, character) in definition[start..].char_indices() {
            let position = start + position;
            match character {
                '\'' => is_quoted = !is_quoted,
                ',' | ']' if !is_quoted => {
                    values.push(definition[first..position].trim());
                    first = position + 1;
                    if character == ']' {
                        let before = &definition[..start];
                        let after = &definition[position..];
                        return Some(ValueList {
                            before,
                            values,
                            after,
                        });
                    }
                }
                _ => {}
            }
        }

        values.push(definition[first..].trim());
        (start == 0).then_some(ValueList {
            before: "",
            values,
            after: "",
        })
    }

    fn is_like(&self, other: &ValueList) -> bool {
        (self.before, self.after) == (other.before, other.after)
    }
}

#[cfg(test)]
mod lists {
    use super::*;

    const SHORT: &str = "CHECK (kind = ANY (ARRAY['a'::text, 'b, it''s]'::text]))";
    const LONG: &str = "CHECK (kind = ANY (ARRAY['c'::text, 'a'::text, 'b, it''s]'::text]))";

    #[test]
    fn a_longer_list_extends_a_shorter_one_of_the_same_column() {
        assert!(extends(LONG, SHORT) && !extends(SHORT, LONG));
        assert!(!extends(&LONG.replace("kind", "type"), SHORT));
        assert!(extends("'a', 'b', 'c'", "'a', 'c'") && !extends("'a'", "'a', 'c'"));
        assert!(!extends("CHECK (a > 1)", "CHECK (a > 1 OR b)"));
    }

    #[test]
    fn a_merged_list_has_the_values_of_both() {
        let merged = merged(LONG, &SHORT.replace("'a'::text", "'d'::text"));
        assert_eq!(
            merged,
            "CHECK (kind = ANY (ARRAY['d'::text, 'b, it''s]'::text, 'c'::text, 'a'::text]))"
        );
    }
}

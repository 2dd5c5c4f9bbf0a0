//! Puts the common conditions of CHECK constraints into words, from the text that PostgreSQL prints for them.

/// The start of the pattern for which module files write `@visible@`.
const VISIBLE: &str = r"~ '[^\s\u0001-\u001F\u007F-\u00A0";

pub enum Clause {
    Visible,
    Characters(usize),
    OneOf(Vec<String>),
    /// A condition that only PostgreSQL evaluates, in words.
    Other(String),
}

/// Reads a constraint on one column, quoted as in SQL. Returns nothing unless all its conditions are known.
pub fn parse(definition: &str, column: &str) -> Option<Vec<Clause>> {
    let conditions = definition.strip_prefix("CHECK (")?.strip_suffix(')')?;
    if conditions.contains(" OR ") {
        return None;
    }
    conditions
        .split(" AND ")
        .map(|condition| Clause::parse(condition, column))
        .collect()
}

/// Returns the end of a sentence about the column.
pub fn sentence(clauses: &[Clause]) -> String {
    let words = |clause: &Clause| match clause {
        Clause::Visible => "have a visible character".to_owned(),
        Clause::Characters(most) => format!("have at most {most} characters"),
        Clause::OneOf(values) => format!("be one of: {}", values.join(", ")),
        Clause::Other(words) => words.clone(),
    };
    format!(
        "must {}",
        clauses.iter().map(words).collect::<Vec<_>>().join(" and ")
    )
}

fn literal(text: &str) -> Option<&str> {
    let inner = text.strip_prefix('\'')?.strip_suffix("'::text")?;
    (!inner.contains('\'')).then_some(inner)
}

impl Clause {
    fn parse(condition: &str, column: &str) -> Option<Clause> {
        let after = |start: String| condition.strip_prefix(&start);
        if let Some(most) = after(format!("char_length({column}) <= ")) {
            return most.parse().ok().map(Clause::Characters);
        }
        if let Some(kind) = after(format!("jsonb_typeof({column}) = ")) {
            return Some(Clause::Other(format!("be a JSON {}", literal(kind)?)));
        }
        if let Some(list) = after(format!("{column} = ANY (ARRAY[")) {
            let values = list
                .strip_suffix("])")?
                .split(", ")
                .map(|value| literal(value).map(str::to_owned));
            return values.collect::<Option<_>>().map(Clause::OneOf);
        }
        let rest = after(format!("{column} "))?;
        if rest.starts_with(VISIBLE) {
            return Some(Clause::Visible);
        }
        let (operator, number) = rest.trim_end_matches("::numeric").split_once(' ')?;
        let relation = match operator {
            ">" => "more than",
            ">=" => "at least",
            "<" => "less than",
            "<=" => "at most",
            _ => return None,
        };
        number
            .parse::<f64>()
            .is_ok()
            .then(|| Clause::Other(format!("be {relation} {number}")))
    }

    /// Checks whether a text plainly meets the condition, which saves evaluating the constraint twice.
    pub fn is_plainly_met(&self, text: &str) -> bool {
        match self {
            Clause::Visible => text.bytes().any(|byte| byte.is_ascii_graphic()),
            Clause::Characters(most) => text.len() <= *most,
            Clause::OneOf(values) => values.iter().any(|value| value == text),
            Clause::Other(_) => false,
        }
    }
}

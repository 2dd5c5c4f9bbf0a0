//! Puts the common conditions of CHECK constraints into words.

use crate::pg::trees::tree::ExpressionTerm;

/// The modules' function for a text with a visible character and a greatest length.
const VISIBLE_TEXT: &str = "is_visible_text";
/// The start of the pattern that constraints have in its place until their module is upgraded to 0.6.0.
const VISIBLE: &str = r"[^\s\u0001-\u001F\u007F-\u00A0";

pub enum Clause {
    Visible,
    Characters(usize),
    OneOf(Vec<String>),
    /// A condition that only PostgreSQL evaluates, in words.
    Other(String),
}

/// Reads a constraint on one column. Returns nothing unless all its conditions are known.
pub fn parse(condition: &ExpressionTerm) -> Option<Vec<Clause>> {
    match condition {
        ExpressionTerm::And(conditions) => {
            let clauses = conditions.iter().map(parse).collect::<Option<Vec<_>>>()?;
            Some(clauses.into_iter().flatten().collect())
        }
        ExpressionTerm::UserCall(function, arguments) if function == VISIBLE_TEXT => {
            match &arguments[..] {
                [ExpressionTerm::Column] => Some(vec![Clause::Visible]),
                [ExpressionTerm::Column, ExpressionTerm::Number(most)] => Some(vec![
                    Clause::Visible,
                    Clause::Characters(most.parse().ok()?),
                ]),
                _ => None,
            }
        }
        condition => Some(vec![Clause::parse(condition)?]),
    }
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

/// Checks whether the term applies this function to the column.
fn is_call(term: &ExpressionTerm, function: &str) -> bool {
    matches!(term, ExpressionTerm::Call(name, arguments) if name == function && matches!(arguments[..], [ExpressionTerm::Column]))
}

impl Clause {
    fn parse(condition: &ExpressionTerm) -> Option<Clause> {
        match condition {
            ExpressionTerm::OneOf(term, values) if matches!(**term, ExpressionTerm::Column) => {
                let text = |value: &ExpressionTerm| match value {
                    ExpressionTerm::Text(text) => Some(text.clone()),
                    _ => None,
                };
                values
                    .iter()
                    .map(text)
                    .collect::<Option<_>>()
                    .map(Clause::OneOf)
            }
            ExpressionTerm::Call(operator, operands) => Clause::comparison(operator, operands),
            _ => None,
        }
    }

    fn comparison(operator: &str, operands: &[ExpressionTerm]) -> Option<Clause> {
        match (operator, operands) {
            ("<=", [length, ExpressionTerm::Number(most)]) if is_call(length, "char_length") => {
                most.parse().ok().map(Clause::Characters)
            }
            ("=", [kind, ExpressionTerm::Text(name)]) if is_call(kind, "jsonb_typeof") => {
                Some(Clause::Other(format!("be a JSON {name}")))
            }
            ("~", [ExpressionTerm::Column, ExpressionTerm::Text(pattern)])
                if pattern.starts_with(VISIBLE) =>
            {
                Some(Clause::Visible)
            }
            (_, [ExpressionTerm::Column, ExpressionTerm::Number(number)]) => {
                let relation = match operator {
                    ">" => "more than",
                    ">=" => "at least",
                    "<" => "less than",
                    "<=" => "at most",
                    _ => return None,
                };
                Some(Clause::Other(format!("be {relation} {number}")))
            }
            _ => None,
        }
    }

    /// Checks whether a text plainly meets the condition, which saves evaluating the constraint twice.
    pub fn is_certainly_met(&self, text: &str) -> bool {
        match self {
            Clause::Visible => text.bytes().any(|byte| byte.is_ascii_graphic()),
            Clause::Characters(most) => text.len() <= *most,
            Clause::OneOf(values) => values.iter().any(|value| value == text),
            Clause::Other(_) => false,
        }
    }
}

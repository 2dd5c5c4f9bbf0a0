//! Generates messages for common CHECK constraints on one column: `CHECK (price > 0)` gives "must
//! be more than 0". A clause is one of the conditions that AND joins.

use crate::pg::trees::tree::ExpressionTerm;

/// The modules' constraints call `is_visible_text(title, 100)` to require a visible character and
/// at most 100 characters.
const VISIBLE_TEXT: &str = "is_visible_text";
/// Before 0.6.0, the modules required a visible character with `column ~ pattern`. A pattern with
/// this prefix gives the message "must have a visible character".
const VISIBLE: &str = r"[^\s\u0001-\u001F\u007F-\u00A0";

pub enum Clause {
    Visible,
    Characters(usize),
    OneOf(Vec<String>),
    /// A condition that has no shortcut in Rust, so PostgreSQL must evaluate it. Contains its
    /// wording, such as "be at least 1".
    Other(String),
}

/// Splits a constraint into clauses. Returns `None` if any condition has an unsupported form, such
/// as an OR.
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

/// Joins the clauses into a requirement, such as "must be at least 1 and be at most 5".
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

/// Returns true if `term` is `function(column)`.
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

    /// A cheap test that saves the trigger from evaluating the constraint, which PostgreSQL does
    /// again anyway. False means "unknown": for example, lengths are compared in bytes.
    pub fn is_certainly_met(&self, text: &str) -> bool {
        match self {
            Clause::Visible => text.bytes().any(|byte| byte.is_ascii_graphic()),
            Clause::Characters(most) => text.len() <= *most,
            Clause::OneOf(values) => values.iter().any(|value| value == text),
            Clause::Other(_) => false,
        }
    }
}

//! The ways to fix a problem that a health check has found, and the column `hint` of `status()`
//! that lists them.
//!
//! People and programs run hints unchanged. So a hint is valid SQL: it begins with the statements
//! that are always safe, and has everything that needs a decision in comments.

use crate::text::sql_layout::for_comment;

/// SQL without its last semicolon, and the condition for running it, such as "if the role may read
/// all rows".
#[derive(Clone, PartialEq)]
pub struct FixStatement {
    pub condition: String,
    pub sql: String,
}

#[derive(Clone, PartialEq)]
pub enum Fix {
    /// Executed when the hint is run unchanged. It must not disable a feature, reveal data to
    /// clients, or erase data other than what a retention policy has expired.
    Repair(FixStatement),
    /// Printed in a comment, because the owner must decide whether to run it.
    Choice(FixStatement),
    /// A statement to run instead of the preceding `Repair`. It is printed as a `--` comment on the
    /// same line, and must be the last fix.
    Alternative(FixStatement),
    /// A question and one statement for each possible answer, printed in one comment. A hint can
    /// have several questions, and the owner answers each.
    Question(String, Vec<FixStatement>),
    /// Sentences on a step for which there is no ready SQL.
    Advice(String),
}

const ANSWER: &str = "SELECT 'Run one call from each comment.'";
const CHOOSE: &str = "SELECT 'Run the calls of one comment.'";
const FOLLOW: &str = "SELECT 'Follow the advice in the comment.'";

impl FixStatement {
    pub fn new(condition: impl ToString, sql: impl ToString) -> FixStatement {
        FixStatement {
            condition: condition.to_string(),
            sql: sql.to_string(),
        }
    }

    fn in_comment(&self) -> String {
        format!(
            "{}: {};",
            escape_comment_marks(&self.condition),
            for_comment(&self.sql)
        )
    }
}

impl Fix {
    pub fn repair(purpose: impl ToString, sql: impl ToString) -> Fix {
        Fix::Repair(FixStatement::new(purpose, sql))
    }

    pub fn choice(condition: impl ToString, sql: impl ToString) -> Fix {
        Fix::Choice(FixStatement::new(condition, sql))
    }

    pub fn advice(sentences: impl ToString) -> Fix {
        Fix::Advice(sentences.to_string())
    }
}

/// Turns `maintenance_tasks()` into `SELECT community_core.maintenance_tasks()`.
pub fn select(call: &str) -> String {
    format!("SELECT community_core.{call}")
}

/// Breaks up `/*` and `*/`, so that a table name in `prose` cannot open or close an SQL comment.
fn escape_comment_marks(prose: &str) -> String {
    prose.replace("*/", "* /").replace("/*", "/ *")
}

pub fn hint(fixes: &[Fix]) -> Option<String> {
    let mut statements = Vec::new();
    let mut comments = String::new();
    let mut placeholder = FOLLOW;
    for fix in fixes {
        match fix {
            Fix::Repair(action) => statements.push(action.sql.as_str()),
            Fix::Choice(action) => {
                placeholder = CHOOSE;
                comments += &format!("\n/* {} */", action.in_comment());
            }
            Fix::Alternative(FixStatement { condition, sql }) => {
                comments += &format!(" -- {condition}: {}", for_comment(sql));
            }
            Fix::Question(text, answers) => {
                placeholder = ANSWER;
                let answers: Vec<_> = answers.iter().map(FixStatement::in_comment).collect();
                comments += &format!(
                    "\n/* {}; {} */",
                    escape_comment_marks(text),
                    answers.join(" ")
                );
            }
            Fix::Advice(text) => comments += &format!("\n/* {} */", escape_comment_marks(text)),
        }
    }

    if statements.is_empty() {
        statements.push(placeholder);
    }
    (!fixes.is_empty()).then(|| statements.join("; ") + &comments)
}

/// Splits the text of a hint into its repair, choices and advice. The check functions of modules
/// need this, because their released result type has a single column `hint`.
pub fn parse(hint: &str) -> Vec<Fix> {
    let repair = |sql: &str| Fix::repair("to fix or inspect it", sql);
    let mut parts = hint.split("\n/* ");
    let mut fixes = Vec::new();
    match parts.next() {
        Some(CHOOSE | FOLLOW) | None => (),
        Some(statements) => fixes.push(repair(statements)),
    }

    for part in parts {
        let Some(text) = part.strip_suffix(" */") else {
            return vec![repair(hint)];
        };
        let choice = text.strip_suffix(';').and_then(|all| all.split_once(": "));
        fixes.push(match choice {
            Some((condition, sql)) => Fix::choice(condition, sql),
            None => Fix::advice(text),
        });
    }
    fixes
}

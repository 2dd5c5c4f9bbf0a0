//! The ways to fix a finding, and the column `hint` of `status()` that lists them.
//!
//! People and programs run hints unchanged. So a hint is valid SQL: it begins with the statements that are always safe, and
//! has everything that needs a decision in comments.

use crate::text::sql_layout::for_comment;

/// SQL without its last semicolon, and the condition for running it, such as "if the role may read all rows".
#[derive(Clone, PartialEq)]
pub struct FixStatement {
    pub condition: String,
    pub sql: String,
}

#[derive(Clone, PartialEq)]
pub enum Fix {
    /// The unchanged hint runs this. It must not erase or reveal data, or disable a feature.
    Repair(FixStatement),
    /// The owner decides whether to run this.
    Choice(FixStatement),
    /// The only choice besides a repair. It ends the hint, as a comment on the same line.
    Alternative(FixStatement),
    /// One of several independent decisions, which the text describes.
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

/// Returns the statement that makes a call of the extension, such as `maintenance_tasks()`.
pub fn select(call: &str) -> String {
    format!("SELECT community_core.{call}")
}

/// Keeps a name in prose from opening or closing a comment.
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

/// The reverse of [`hint`], for the functions of modules, whose released result has one column `hint`.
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

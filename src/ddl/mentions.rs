//! Decides whether an argument or an expression names one of many objects. The cost does not grow with their number.

use crate::pg::catalog::lookup::Name;
use serde_json::Value;
use std::collections::HashSet;

#[derive(Default)]
pub struct Mentions {
    /// The names of relations, and their stems: an engine may name several relations by the stem of `<stem>_<part>`.
    bare: HashSet<String>,
    qualified: HashSet<String>,
    /// The few texts by which an expression names a changed type, function or schema.
    texts: Vec<String>,
}

impl Mentions {
    pub fn of(relations: impl Iterator<Item = Name>, texts: Vec<String>) -> Mentions {
        let mut all = Mentions {
            texts,
            ..Mentions::default()
        };
        for name in relations {
            all.qualified.insert(name.to_string());
            all.bare.extend(
                name.relation
                    .rsplit_once('_')
                    .map(|(stem, _)| stem.to_owned()),
            );
            all.bare.insert(name.relation);
        }
        all
    }

    pub fn are_in_argument(&self, argument: &str) -> bool {
        serde_json::from_str(argument).is_ok_and(|value| self.are_in_value(&value))
    }

    fn are_in_value(&self, value: &Value) -> bool {
        match value {
            Value::String(text) => self.bare.contains(text) || self.are_in_sql(text),
            Value::Array(all) => all.iter().any(|one| self.are_in_value(one)),
            Value::Object(all) => all.values().any(|one| self.are_in_value(one)),
            _ => false,
        }
    }

    pub fn are_in_sql(&self, sql: &str) -> bool {
        let around = |(dot, _)| {
            let (before, after) = (&sql[..dot], &sql[dot + 1..]);
            &sql[dot - name_length(before.bytes().rev())..dot + 1 + name_length(after.bytes())]
        };
        let mut names = sql.match_indices('.').map(around);
        names.any(|name| self.qualified.contains(name))
            || self.texts.iter().any(|text| sql.contains(text))
    }
}

/// Returns the length of the name with which the bytes begin, as `quote_ident` writes it. They may come in reverse.
fn name_length(bytes: impl Iterator<Item = u8>) -> usize {
    let mut is_quoted = false;
    let belongs = |byte: &u8| {
        is_quoted ^= *byte == b'"';
        is_quoted || byte.is_ascii_alphanumeric() || b"_\"".contains(byte)
    };
    bytes.take_while(belongs).count()
}

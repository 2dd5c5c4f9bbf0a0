//! Parses a value rule, such as `email` or `text 500`, and applies it to one value. A requirement
//! is the end of an error message, such as "must have at most 500 characters".

use crate::error;
use crate::pg::rows::row::TriggerTuple;
use crate::pg::rows::value::{self, MeasuredColumn, TypeFamily};
use crate::text::{clean, link, phone};

const JSON_LEVELS: usize = 32;
const BYTES_PER_ENTRY: usize = 1000;

#[derive(Clone, Copy, PartialEq)]
enum RuleKind {
    Text,
    Name,
    Code,
    Slug,
    Tag,
    Currency,
    Zone,
    Email,
    Phone,
    Link,
    List,
    Json,
    Finite,
}

/// The name and default limit of each rule. The limit counts elements for `list`, bytes for `json`,
/// nothing for `finite`, and characters for the others.
const KINDS: [(&str, RuleKind, usize); 13] = [
    ("text", RuleKind::Text, 10_000),
    ("name", RuleKind::Name, 500),
    ("code", RuleKind::Code, 200),
    ("slug", RuleKind::Slug, 200),
    ("tag", RuleKind::Tag, 60),
    ("currency", RuleKind::Currency, 100),
    ("zone", RuleKind::Zone, 100),
    ("email", RuleKind::Email, 254),
    ("phone", RuleKind::Phone, 100),
    ("link", RuleKind::Link, 8000),
    ("list", RuleKind::List, 100),
    ("json", RuleKind::Json, 100_000),
    ("finite", RuleKind::Finite, 0),
];

#[derive(Clone, Copy)]
pub struct ValueRule {
    pub name: &'static str,
    kind: RuleKind,
    limit: usize,
}

impl ValueRule {
    /// Parses a name with an optional limit, such as `text 300`. Returns `None` if it is invalid.
    pub fn read(text: &str) -> Option<ValueRule> {
        let read = |&(name, kind, default): &(&'static str, RuleKind, usize)| {
            let limit = match text.strip_prefix(name)? {
                "" => default,
                _ if kind == RuleKind::Finite => return None,
                rest => rest.strip_prefix(' ')?.parse::<u32>().ok()? as usize,
            };
            Some(ValueRule { name, kind, limit })
        };
        KINDS.iter().find_map(read)
    }

    /// Parses a rule such as `text 300`, and raises 22023 if it is invalid.
    pub fn parse(text: &str) -> ValueRule {
        ValueRule::read(text).unwrap_or_else(|| {
            error::raise(error::input::unknown_rule(
                text,
                &KINDS.map(|kind| kind.0).join(", "),
            ))
        })
    }

    /// Checks whether this rule is of the same kind as `other`, and has no higher limit.
    pub fn is_as_strict_as(self, other: ValueRule) -> bool {
        self.kind == other.kind && self.limit <= other.limit
    }

    pub fn fits(self, family: TypeFamily) -> bool {
        match self.kind {
            RuleKind::List => family == TypeFamily::Array,
            RuleKind::Json => family == TypeFamily::Jsonb,
            RuleKind::Finite => matches!(family, TypeFamily::Number | TypeFamily::Time),
            _ => family == TypeFamily::Text,
        }
    }

    pub fn limit_requirement(self) -> String {
        let limit = self.limit;
        match self.kind {
            RuleKind::List => format!(
                "must have at most {limit} entries and {} bytes",
                limit * BYTES_PER_ENTRY
            ),
            RuleKind::Json => format!("must have at most {limit} bytes and {JSON_LEVELS} levels"),
            RuleKind::Finite => "must be finite, not NaN or infinity".to_owned(),
            _ => format!("must have at most {limit} characters"),
        }
    }

    /// Returns the size above which a text is rejected without being normalized. It allows four
    /// bytes per character, plus 4,000 for what normalization removes, such as outer spaces.
    fn max_input_bytes(self) -> usize {
        4 * self.limit + 4000
    }

    /// Returns the normalized text, or the requirement that it violates.
    pub fn clean(self, text: &str) -> Result<String, String> {
        if text.len() > self.max_input_bytes() {
            return Err(self.limit_requirement());
        }

        let cleaned = match self.kind {
            RuleKind::Text | RuleKind::List | RuleKind::Json | RuleKind::Finite => text.to_owned(),
            RuleKind::Name => clean::name(text),
            RuleKind::Code => clean::code(text),
            RuleKind::Slug => clean::slug(text),
            RuleKind::Tag => clean::tag(text),
            RuleKind::Currency => clean::currency(text),
            RuleKind::Zone => {
                value::time_zone(&clean::code(text)).unwrap_or_else(|| text.to_owned())
            }
            // Accept a blank address, which is what a web form sends for an unfilled field.
            RuleKind::Email if clean::trim(text).is_empty() => String::new(),
            RuleKind::Email => {
                clean::email(text).ok_or("must be one e-mail address, such as ada@example.org")?
            }
            RuleKind::Phone => phone::clean(text)
                .ok_or("must be a phone number with its country, such as +14155550100")?,
            RuleKind::Link if link::runs_code(text) => {
                return Err(
                    "must be a link that runs no code, such as https://example.org".to_owned(),
                );
            }
            RuleKind::Link => clean::trim(text).to_owned(),
        };

        if cleaned.chars().count() > self.limit {
            return Err(self.limit_requirement());
        }
        Ok(cleaned)
    }

    /// Returns true if a `text` or `json` value already violated this rule in `old`, and is no
    /// larger in `new`. The table's owner may then store it, although it still exceeds the limit.
    pub fn is_shortened(
        self,
        field: MeasuredColumn,
        old: &TriggerTuple,
        new: &TriggerTuple,
    ) -> bool {
        matches!(self.kind, RuleKind::Text | RuleKind::Json)
            && field.size(new) <= field.size(old)
            && self.validate(field, old).is_err()
    }

    /// Returns `Ok(None)` if the value can be stored as it is, `Ok(Some(text))` if it must be
    /// replaced by its normalized form, or the requirement that it violates.
    pub fn validate(
        self,
        field: MeasuredColumn,
        row: &TriggerTuple,
    ) -> Result<Option<String>, String> {
        let size = field.size(row);
        let limit = self.limit;
        let is_within = match self.kind {
            RuleKind::Finite => field.is_finite(row),
            RuleKind::List => size <= limit * BYTES_PER_ENTRY && field.cardinality(row) <= limit,
            RuleKind::Json => size <= limit && field.is_document_within(row, JSON_LEVELS, limit),
            RuleKind::Text if size <= limit => true,
            _ if size > self.max_input_bytes() => false,
            _ => match field.text(row) {
                Some(text) => {
                    return Ok(Some(self.clean(&text)?).filter(|cleaned| *cleaned != text));
                }
                None => true,
            },
        };

        if is_within {
            Ok(None)
        } else {
            Err(self.limit_requirement())
        }
    }
}

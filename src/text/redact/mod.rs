//! Removes a person's names, addresses, numbers and ids from strings and JSON documents. Everything else is unchanged.

mod contacts;
mod names;
#[cfg(test)]
mod properties;
mod tokens;

use names::PersonName;
use std::ops::Range;
use tokens::{Token, occurrences, span, tokens};

/// A person can have any text for a name. A longer one than this identifies no better, and would slow the search.
const LONGEST_IDENTIFIER: usize = 254;

/// The kind of a text, which decides how much of it may go.
#[derive(Clone, Copy, PartialEq)]
pub enum TextKind {
    /// The person wrote it alone. Every address and international number goes too.
    Own,
    /// Other people may have written parts of it. Only the given identifiers go.
    Shared,
    /// As `Shared`, with names in any case.
    Record,
    /// As `Shared`, but a name stays where the text would lose its substance.
    Evidence,
}

/// Runs before each long step, with the bytes that the step may allocate. It can end the work with an error.
pub type MemoryGuard = fn(usize);

/// The most memory that one byte of text takes as tokens, their matches and their marks.
const BYTES_PER_BYTE: usize = 160;

pub struct Redactor<'a> {
    names: Vec<PersonName>,
    /// Addresses and ids.
    keys: Vec<Vec<Token>>,
    /// Addresses as URLs write them.
    encoded: Vec<Vec<Token>>,
    numbers: Vec<String>,
    kind: TextKind,
    mark: &'a str,
    guard: MemoryGuard,
}

impl<'a> Redactor<'a> {
    /// `contacts` are addresses, phone numbers and ids. `mark` replaces each match.
    pub fn new(
        names: &[String],
        contacts: &[String],
        kind: TextKind,
        mark: &'a str,
        guard: MemoryGuard,
    ) -> Self {
        let is_short = |text: &&String| text.chars().nth(LONGEST_IDENTIFIER).is_none();
        let bytes = names
            .iter()
            .chain(contacts)
            .filter(is_short)
            .map(String::len);
        guard(2 * BYTES_PER_BYTE * bytes.sum::<usize>());
        let mut keys = Vec::new();
        let mut numbers = Vec::new();
        for contact in contacts
            .iter()
            .filter(is_short)
            .map(|contact| tokens(contact))
        {
            match contacts::spellings(&contact) {
                Some(spellings) => numbers.extend(spellings),
                None => keys.push(contact),
            }
        }
        numbers.sort_by(Ord::cmp);
        let encoded = contacts
            .iter()
            .filter(is_short)
            .filter(|contact| contact.contains('@'))
            .map(|address| tokens(&address.replace('@', "%40").replace('+', "%2B")))
            .collect();
        let names = names
            .iter()
            .filter(is_short)
            .flat_map(|name| [PersonName::new(name), PersonName::undecorated(name)])
            .flatten()
            .collect();
        Redactor {
            names,
            keys,
            encoded,
            numbers,
            kind,
            mark,
            guard,
        }
    }

    pub fn text(&self, text: &str) -> String {
        (self.guard)(BYTES_PER_BYTE * text.len());
        let tokens = tokens(text);
        let mut runs = self.matches(text, &tokens);
        runs.sort_by_key(|run| run.start);
        let mut redacted = String::with_capacity(text.len());
        let mut done = 0;
        for bytes in runs.into_iter().map(|run| span(&tokens[run])) {
            if bytes.start >= done {
                redacted.push_str(&text[done..bytes.start]);
                redacted.push_str(self.mark);
            }
            done = done.max(bytes.end);
        }
        redacted + &text[done..]
    }

    fn matches(&self, text: &str, tokens: &[Token]) -> Vec<Range<usize>> {
        let mut runs = Vec::new();
        // Each name or key can match at every token.
        let mut add = |found: Vec<Range<usize>>| {
            (self.guard)(3 * size_of::<Range<usize>>() * (runs.len() + tokens.len()));
            runs.extend(found);
        };
        if self.kind == TextKind::Evidence {
            let names = self.names.iter().inspect(|_| (self.guard)(0));
            add(names::in_evidence(names, text, tokens));
        } else {
            for name in &self.names {
                add(name.find(text, tokens, self.kind == TextKind::Record));
            }
        }
        for key in &self.keys {
            add(occurrences(tokens, key));
        }
        for address in &self.encoded {
            add(contacts::encoded(tokens, address));
        }
        let addresses = contacts::addresses(tokens);
        // A part of a longer address is another person's.
        runs.retain(|run| {
            let next = addresses.get(addresses.partition_point(|address| address.end < run.end));
            next.is_none_or(|address| address.start > run.start || address == run)
        });
        runs.extend(contacts::numbers(
            tokens,
            &self.numbers,
            self.kind == TextKind::Own,
        ));
        if self.kind == TextKind::Own {
            runs.extend(addresses);
        }
        runs
    }

    /// Redacts the values of a JSON text. It does not recurse, so no depth of nesting makes an erasure fail.
    pub fn json(&self, mut rest: &str) -> String {
        let mut redacted = String::with_capacity(rest.len());
        while let Some(start) = rest.find(|c: char| c == '"' || c == '-' || c.is_ascii_digit()) {
            (self.guard)(2 * redacted.len());
            redacted.push_str(&rest[..start]);
            let (value, after) = rest[start..].split_at(scalar_length(&rest[start..]));
            let is_key = after.trim_start().starts_with(':');
            let changed = if is_key { None } else { self.scalar(value) };
            redacted.push_str(changed.as_deref().unwrap_or(value));
            rest = after;
        }
        redacted + rest
    }

    /// Returns the replacement of a JSON string or number, if it has one.
    fn scalar(&self, json: &str) -> Option<String> {
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        let Ok(text) = serde_json::from_str::<String>(json) else {
            return self
                .numbers
                .iter()
                .any(|number| number == json)
                .then(|| quoted(self.mark));
        };
        // Readers cast ids, so an id stays whole or becomes null.
        if text.len() == 36 && uuid::Uuid::try_parse(&text).is_ok() {
            let is_persons = self
                .keys
                .iter()
                .any(|key| tokens::joined(key).eq_ignore_ascii_case(&text));
            return is_persons.then(|| "null".to_owned());
        }
        let redacted = self.text(&text);
        (redacted != text).then(|| quoted(&redacted))
    }
}

/// Returns the length of the string or number with which a JSON text begins.
fn scalar_length(json: &str) -> usize {
    let mut is_escaped = true;
    let ends_string = |byte: u8| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    };
    let end = if json.starts_with('"') {
        json.bytes().position(ends_string).map(|quote| quote + 1)
    } else {
        json.find(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c))
    };
    end.unwrap_or(json.len())
}

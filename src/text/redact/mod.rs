//! Removes a person's names, email addresses, phone numbers and ids from strings and JSON
//! documents.
//!
//! [`mod@tokens`] splits a text into words and symbols. [`names`] and [`contacts`] find runs of
//! tokens that identify the person, and [`Redactor`] replaces each run with a mark: a text that the
//! caller chooses, such as `…`.

mod contacts;
mod names;
#[cfg(test)]
mod properties;
mod tokens;

use names::PersonName;
use std::ops::Range;
use tokens::{Token, occurrences, span, tokens};

/// Names and contacts with more characters are ignored. A user can enter any text as a name, and a
/// longer one would slow the search without identifying the person any better.
const LONGEST_IDENTIFIER: usize = 254;

/// The argument `kind` of the SQL function `redact`. It decides, for example, whether only the
/// person's known email addresses are replaced, or all of them.
#[derive(Clone, Copy, PartialEq)]
pub enum TextKind {
    /// The person is the only author. Besides the given names and contacts, whatever is recognized
    /// as an email address or international phone number is replaced.
    Own,
    /// Other people may have written some of it, so only the given names and contacts are replaced.
    /// A one-word name must match in case and accents.
    Shared,
    /// Only the given names and contacts are replaced, and even a one-word name matches in any
    /// case: `Rust` also replaces `rust`.
    Record,
    /// A text that moderators need, such as a reported threat. The given contacts are replaced, but
    /// a name stays if it reads like a sentence or makes up too much of the text.
    Evidence,
}

/// Called before each expensive step, with the bytes that the step may allocate. It can raise an
/// error, for example if that much memory is not available.
pub type MemoryGuard = fn(usize);

/// The worst-case memory per byte of input, for its tokens, matches and replacements. Redacting 1
/// MB first checks that 160 MB are available.
const BYTES_PER_BYTE: usize = 160;

pub struct Redactor<'a> {
    names: Vec<PersonName>,
    /// The tokens of each contact that is not a phone number, such as an email address or a UUID.
    keys: Vec<Vec<Token>>,
    /// The tokens of each email address in URL encoding, such as `jo%40example.org`.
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
        // Check the available memory after each name or contact, because each one can add a match
        // for every token of the text.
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
        // Discard matches inside a longer email address, which is somebody else's: `jo@example.org`
        // must not be replaced in `mary.jo@example.org`.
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

    /// Redacts the values of a JSON text, but not its keys. It does not recurse, so a deeply nested
    /// document cannot overflow the stack and make an erasure fail.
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

    /// Returns the redacted JSON for a string or number, or `None` if it is unchanged. A number is
    /// replaced, by the mark as a string, only if it is one of the person's phone numbers.
    fn scalar(&self, json: &str) -> Option<String> {
        let quoted = |text: &str| serde_json::Value::from(text).to_string();
        let Ok(text) = serde_json::from_str::<String>(json) else {
            return self
                .numbers
                .iter()
                .any(|number| number == json)
                .then(|| quoted(self.mark));
        };

        // Queries may cast a UUID string to `uuid`, which would fail if a mark replaced some of it.
        // So the person's own UUID becomes JSON null, and any other stays unchanged.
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
    // Start as if after a backslash, so that the opening quote does not end the string.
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

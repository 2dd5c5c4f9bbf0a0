//! Reads what people type into a search box, and writes it as a `tsquery`.

use super::terms::{first_characters, readings};
use super::words::{is_unspaced, is_word_character};

pub const QUERY_CHARACTERS: usize = 500;
const QUOTES: [char; 4] = ['"', '“', '”', '„'];
/// Marks the lexemes of a name, which their start finds.
pub const NAME_MARK: char = '^';

/// Returns the lexemes of some tokens with their positions, without stop words.
pub type Stemmer<'a> = &'a dyn Fn(&str) -> Vec<(String, u16)>;

/// A word as it was typed, or a phrase in quotes.
pub struct SearchTerm<'a> {
    pub text: &'a str,
    pub is_excluded: bool,
    is_quoted: bool,
}

/// Returns the alternatives that `or` separates. A text matches an alternative if it meets all its terms.
pub fn parse(query: &str) -> Vec<Vec<SearchTerm<'_>>> {
    let mut alternatives = Vec::new();
    let mut terms = Vec::new();
    let mut rest = first_characters(query, QUERY_CHARACTERS).trim();
    let mut follows_space = true;
    while !rest.is_empty() {
        // A minus before a digit is the sign of a number.
        let begins_term =
            |c: char| (is_word_character(c) && !c.is_numeric()) || QUOTES.contains(&c);
        let excluded = rest
            .strip_prefix('-')
            .filter(|term| follows_space && term.starts_with(begins_term));
        rest = excluded.unwrap_or(rest);
        let quoted = rest.strip_prefix(QUOTES);
        let ends_word = |c: char| c.is_whitespace() || QUOTES.contains(&c);
        let (text, after) = match quoted {
            Some(phrase) => phrase.split_once(QUOTES).unwrap_or((phrase, "")),
            None => rest.split_at(rest.find(ends_word).unwrap_or(rest.len())),
        };
        let is_excluded = excluded.is_some();
        let is_quoted = quoted.is_some();
        if text.eq_ignore_ascii_case("or") && !is_excluded && !is_quoted && !terms.is_empty() {
            alternatives.push(std::mem::take(&mut terms));
        } else if text.contains(is_word_character) {
            terms.push(SearchTerm {
                text,
                is_excluded,
                is_quoted,
            });
        }
        follows_space = after.starts_with(char::is_whitespace);
        rest = after.trim_start();
    }
    alternatives.push(terms);
    alternatives
}

/// Returns the text of a `tsquery`, or nothing for a query without words. An alternative that wants only stop words is
/// read by `verbatim`, as a title of only stop words is. With `has_names`, a word also matches the start of a name.
pub fn write(query: &str, stem: Stemmer, verbatim: Stemmer, has_names: bool) -> Option<String> {
    let alternative = |terms: &Vec<SearchTerm>| {
        let wanted = |stem: Stemmer| {
            let wanted = terms.iter().filter(|term| !term.is_excluded);
            join(wanted.filter_map(|term| term.write(stem, has_names)), " & ")
        };
        let excluded = terms.iter().filter(|term| term.is_excluded);
        let excluded = excluded.filter_map(|term| Some(format!("!{}", term.write(stem, false)?)));
        join(
            wanted(stem)
                .or_else(|| wanted(verbatim))
                .into_iter()
                .chain(excluded),
            " & ",
        )
    };
    join(parse(query).iter().filter_map(alternative), " | ")
}

fn join(parts: impl Iterator<Item = String>, operator: &str) -> Option<String> {
    let mut parts: Vec<_> = parts.collect();
    parts.dedup();
    (!parts.is_empty()).then(|| format!("({})", parts.join(operator)))
}

impl SearchTerm<'_> {
    /// Lexemes consist of letters, digits and marks, so they need no escapes.
    fn write(&self, stem: Stemmer, has_names: bool) -> Option<String> {
        let readings: Vec<_> = readings(self.text)
            .iter()
            .map(|tokens| stem(tokens))
            .collect();
        // The spelling as typed decides whether this is a stop word.
        readings.last()?.first()?;
        // Pairs of characters need no positions, of which a long text keeps only the first.
        let is_phrase = self.is_quoted || !self.text.contains(is_unspaced);
        let sequence = |lexemes: &Vec<(String, u16)>| {
            let mut text = format!("'{}'", lexemes.first()?.0);
            for ((_, before), (lexeme, position)) in lexemes.iter().zip(&lexemes[1..]) {
                text += &if is_phrase {
                    format!(" <{}> '{lexeme}'", position.saturating_sub(*before))
                } else {
                    format!(" & '{lexeme}'")
                };
            }
            Some(text)
        };
        let mut starts = None;
        if has_names && !self.is_quoted {
            let lexemes = readings.first()?.iter();
            starts = join(
                lexemes.map(|(lexeme, _)| format!("'{NAME_MARK}{lexeme}':*")),
                " & ",
            );
        }
        join(readings.iter().filter_map(sequence).chain(starts), " | ")
    }
}

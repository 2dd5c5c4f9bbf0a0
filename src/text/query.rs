//! Converts the input of a search box, such as `cat "red wine" -dog or bird`, to a `tsquery`.

use super::terms::{first_characters, readings};
use super::word_boundaries::{is_unspaced, is_word_character};

pub const QUERY_CHARACTERS: usize = 500;
const QUOTES: [char; 4] = ['"', '“', '”', '„'];
/// A title that is indexed with `has_names` also gets lexemes with this prefix, such as `^ada`. The
/// query `'^ad':*` then finds the name by its beginning, without matching words in the body.
pub const NAME_MARK: char = '^';

/// Converts space-separated words to lexemes and their positions. With PostgreSQL's English
/// configuration, `the cats` gives `("cat", 2)`.
pub type Stemmer<'a> = &'a dyn Fn(&str) -> Vec<(String, u16)>;

/// A word as it was typed, or a phrase in quotes.
pub struct SearchTerm<'a> {
    pub text: &'a str,
    pub is_excluded: bool,
    is_quoted: bool,
}

/// Splits the query at `or`: `a b or c` gives `[[a, b], [c]]`. A document matches if it satisfies
/// all terms of one inner list.
pub fn parse(query: &str) -> Vec<Vec<SearchTerm<'_>>> {
    let mut alternatives = Vec::new();
    let mut terms = Vec::new();
    let mut rest = first_characters(query, QUERY_CHARACTERS).trim();
    let mut follows_space = true;

    while !rest.is_empty() {
        // `-dog` excludes a word, but `-5` is a negative number and excludes nothing.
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

/// Returns the text of a `tsquery`, or `None` if there is nothing to search for.
///
/// If `stem` discards all wanted words as stop words, as in `the who`, `verbatim` is used, which
/// keeps them, as the index does for such a title. With `has_names`, `ad` also finds `Ada`.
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
    /// Returns this term in `tsquery` syntax, or `None` if it has only stop words. Lexemes consist
    /// of letters, digits and combining marks, so they are quoted without escaping.
    fn write(&self, stem: Stemmer, has_names: bool) -> Option<String> {
        let readings: Vec<_> = readings(self.text)
            .iter()
            .map(|tokens| stem(tokens))
            .collect();
        // Return `None` for a stop word, which has no lexemes. Test the last element of `readings`,
        // the spelling with the typed accents: German `für` is a stop word, but `fur` is not.
        readings.last()?.first()?;

        // Join the lexemes of unquoted Chinese or Japanese text with `&`, not as a phrase. They
        // include character pairs, which imply the order, and a `tsvector` loses the later
        // positions of a long document, where a phrase would then not match.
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

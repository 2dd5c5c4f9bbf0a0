//! Finds email addresses and phone numbers to redact. A token is a word or a single symbol, and
//! results are ranges of token indexes.

use super::tokens::{Token, joined, joins_words, occurrences};
use crate::text::words::NO_DOMAINS;
use std::ops::Range;

const SHORTEST_NUMBER: usize = 7;
/// The most digits that an international phone number can have, according to E.164.
const LONGEST_NUMBER: usize = 15;

pub fn addresses(tokens: &[Token]) -> Vec<Range<usize>> {
    let signs = (0..tokens.len()).filter(|at| tokens[*at].is_one_of("@"));
    signs.filter_map(|at| address_around(tokens, at)).collect()
}

fn address_around(tokens: &[Token], at: usize) -> Option<Range<usize>> {
    let fits =
        |index: usize, signs| tokens[index].is_spaced_word() || tokens[index].is_one_of(signs);
    let is_word = |index: &usize| tokens[*index].is_word;
    let before = (0..at)
        .rev()
        .take_while(|index| tokens[index + 1].is_joined && fits(*index, "._%+-"));
    let start = before.filter(is_word).last()?;
    let is_pause = |index: usize| tokens[index].is_one_of(".") && !tokens[index - 1].is_word;
    let after = (at + 1..tokens.len())
        .take_while(|index| tokens[*index].is_joined && fits(*index, ".-") && !is_pause(*index));
    let end = after.filter(is_word).last()? + 1;

    let domain = joined(&tokens[at + 1..end]);
    let (_, ending) = domain.rsplit_once('.')?;
    let is_domain = ending.starts_with("xn--")
        || (ending.len() > 1
            && !ending.contains(|c: char| c.is_numeric() || c == '-')
            && !NO_DOMAINS.contains(&ending));
    let mut labels = domain.trim_start_matches('v').split('.').take(2);
    let is_version = labels.all(|label| label.starts_with(char::is_numeric));
    let is_repository = joined(&tokens[start..at]) == "git";
    (is_domain && !is_version && !is_repository && !ends_login(tokens, at)).then_some(start..end)
}

/// Returns true if the `@` at index `at` ends the credentials of a URL, as in
/// `postgres://u:p@example.org`.
fn ends_login(tokens: &[Token], at: usize) -> bool {
    let fits = |token: &Token| token.is_spaced_word() || token.is_one_of("._%+-:!$*~");
    let login = tokens[..at]
        .iter()
        .rev()
        .take_while(|token| token.is_joined && fits(token));
    let start = at - login.count();
    joined(&tokens[start.saturating_sub(3)..start]) == "://"
}

/// Finds a URL-encoded address, such as `jo%40example.org`. Skips it inside a longer address, such
/// as `mary.jo%40example.org`.
pub fn encoded(tokens: &[Token], address: &[Token]) -> Vec<Range<usize>> {
    let mut found = occurrences(tokens, address);
    found.retain(|run| {
        !joins_words(tokens, run.start.saturating_sub(1), "._-")
            && !joins_words(tokens, run.end, ".-")
    });
    found
}

/// Returns the digit strings under which a phone number may appear. For `+44 7400 123456`, they
/// include `447400123456`, `07400123456` and `00447400123456`. The country code's length is
/// unknown, so 0 to 3 digits are tried. Returns `None` for other contacts, such as an email
/// address. A numeric id of up to 15 digits counts as a phone number. With fewer than 7 digits, a
/// number has no spellings, and is not redacted.
pub fn spellings(number: &[Token]) -> Option<Vec<String>> {
    let digits = joined(number).replace(['+', '(', ')', '.', '/', '-'], "");
    if digits.len() > LONGEST_NUMBER || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }

    let lengths = (0..=3).filter(|code| code + SHORTEST_NUMBER <= digits.len());
    let forms = |(code, rest): (&str, &str)| {
        [
            rest.to_owned(),
            format!("0{rest}"),
            format!("{code}0{rest}"),
            format!("00{digits}"),
        ]
    };
    Some(
        lengths
            .map(|code| digits.split_at(code))
            .flat_map(forms)
            .collect(),
    )
}

/// Finds the phone numbers whose digits are in `known`, which must be sorted. With `any`, it also
/// finds unknown numbers in international form, such as `+44 7400 123456`.
pub fn numbers(tokens: &[Token], known: &[String], any: bool) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    for first in (0..tokens.len()).filter(|index| tokens[*index].is_digits()) {
        let has_sign = tokens[first].is_joined && tokens[first - 1].is_one_of("+(");
        let start = first - usize::from(has_sign);
        let candidates = candidates(tokens, first);
        let mut longest_first = candidates.iter().rev();
        let number = longest_first
            .clone()
            .find(|(_, digits)| known.binary_search(digits).is_ok());
        let number = number.or_else(|| {
            longest_first.find(|(end, digits)| any && is_international(tokens, start..*end, digits))
        });
        if let Some((end, _)) = number {
            found.push(with_paired_brackets(tokens, start..*end));
        }
    }
    found
}

/// Adjusts the start of a match, so that redaction leaves no unpaired bracket. The `(` is excluded
/// in `(4155550100)`, and included in `(+1) 4155550100`.
fn with_paired_brackets(tokens: &[Token], run: Range<usize>) -> Range<usize> {
    let first = &tokens[run.start];
    let written = joined(&tokens[run.clone()]);
    let lacks_opening = written.matches(')').count() > written.matches('(').count();
    if first.is_one_of("(") && !written.contains(')') {
        run.start + 1..run.end
    } else if lacks_opening && first.is_joined && tokens[run.start - 1].is_one_of("(") {
        run.start - 1..run.end
    } else {
        run
    }
}

/// Returns the possible phone numbers that begin at token `first`, as (end index, digits).
/// `415 555-0100` gives `415`, `415555` and `4155550100`.
fn candidates(tokens: &[Token], first: usize) -> Vec<(usize, String)> {
    let mut candidates = Vec::new();
    let mut digits = String::new();
    let mut signs = 0;
    for (index, token) in tokens.iter().enumerate().skip(first) {
        if digits.len() > LONGEST_NUMBER + 1 {
            break;
        } else if token.is_digits() && !token.folded.is_empty() {
            digits.push_str(&token.folded);
            candidates.push((index + 1, digits.clone()));
            signs = 0;
        } else if token.is_one_of("()./-") && signs < 2 {
            signs += 1;
        } else {
            break;
        }
    }
    candidates
}

fn is_international(tokens: &[Token], run: Range<usize>, digits: &str) -> bool {
    let plus = &tokens[run.start];
    let rest = &tokens[run.start + 1..run.end];
    if !plus.is_one_of("+")
        || !(9..=LONGEST_NUMBER).contains(&digits.len())
        || digits.starts_with('0')
    {
        return false;
    }

    let is_sum = plus.is_joined && tokens[run.start - 1].is_spaced_word();
    let is_decimal = matches!(rest, [_, point, _] if point.is_one_of("."));
    let is_date = matches!(rest, [year, dash, month, ..] if year.folded.len() == 4 && dash.is_one_of("-") && month.folded.len() == 2);
    let has_break = rest
        .windows(2)
        .any(|pair| pair[1].begins_line || (pair[0].is_one_of(".") && !pair[1].is_joined));
    !(is_sum || is_decimal || is_date || has_break || is_amount(rest))
}

/// Returns true if the digits after a `+` are an amount in groups of thousands, such as
/// `1 250 000 000` or `250.000.000`. The second group must be `000`, or the first a single digit: a
/// one-digit country code is followed by ten digits, which cannot be grouped in threes.
fn is_amount(number: &[Token]) -> bool {
    let groups: Vec<_> = number
        .iter()
        .filter(|token| !token.is_one_of("."))
        .map(|token| token.folded.as_str())
        .collect();
    matches!(groups[..], [first, second, ..] if first.len() == 1 || second == "000")
        && groups[1..].iter().all(|group| group.len() == 3)
}

//! Normalizes phone numbers: `+44 07400 123456` gives `+447400123456`. The removed 0 is a trunk
//! prefix, which is dialled only within the country.
//!
//! The SQL function `clean_value` is IMMUTABLE, so the tables here are fixed. Their data is that of
//! libphonenumber 9.0.46.

use super::clean::{code, trim, without_scheme};
use super::fold::ascii_digit;

/// Country codes whose trunk prefix is 0. `+49 030 123456` loses the 0 after its code.
const TRUNK_ZERO: &[u16] = &[
    20, 27, 31, 32, 33, 40, 41, 43, 44, 46, 49, 51, 53, 54, 55, 57, 58, 60, 61, 62, 63, 64, 66, 81,
    82, 84, 86, 90, 91, 92, 93, 94, 95, 98, 211, 212, 213, 218, 231, 232, 233, 234, 243, 249, 250,
    251, 252, 254, 255, 256, 260, 261, 262, 263, 264, 265, 291, 353, 355, 358, 359, 370, 373, 374,
    377, 380, 381, 382, 383, 385, 386, 387, 389, 421, 423, 508, 590, 591, 593, 594, 595, 596, 598,
    686, 850, 855, 856, 880, 886, 961, 962, 963, 964, 966, 967, 970, 971, 972, 976, 977, 994, 995,
    996,
];

/// Country codes, such as Italy's, where a leading 0 belongs to the number. It is kept even if it
/// is written as `(0)`.
const LEADING_ZERO: &[u16] = &[39, 225, 229, 241, 242, 378];

/// Trunk prefixes that are removed only at a certain length, because a number can begin with the
/// same digits: (country code, prefix, digits after the prefix). `+7 8 912 345 67 89` loses its 8,
/// but `+7 812 345 67 89` does not.
const TRUNK_PREFIXES: &[(&str, &str, usize)] = &[
    ("1", "1", 10),
    ("7", "8", 10),
    ("36", "06", 8),
    ("36", "06", 9),
    // Mexican mobile numbers used to have a 1 after `+52`. Remove it if ten digits follow.
    ("52", "1", 10),
    ("370", "8", 8),
    ("375", "80", 9),
    ("375", "8", 9),
    ("375", "8", 10),
    ("375", "0", 9),
    ("692", "1", 7),
    ("993", "8", 8),
];

/// Returns an international number as `+` and digits, a short code (up to 8 digits) as digits, and
/// a text with letters, such as the SMS sender id `MyBank`, trimmed. Returns `None` for more than 8
/// digits without letters or a leading `+` or `00`, for `+14155550100 ext. 4`, and for `4.474E+11`.
pub fn clean(text: &str) -> Option<String> {
    let written = code(text);
    let written = without_scheme(&written, "tel:");
    let Some((start, _)) = written.split_once(char::is_alphabetic) else {
        return number(written);
    };

    if is_scientific(written) {
        return None;
    }
    let digits = start.chars().filter(|c| c.is_numeric()).count();
    // Reject words after an international number, such as `ext. 4`. Accept the address of an
    // email-to-SMS gateway, such as `+14155550100@sms.example`.
    if start.trim_start().starts_with('+') && digits >= 7 && !start.ends_with('@') {
        return None;
    }

    // Keep a provider's channel prefix, and normalize the number after it:
    // `whatsapp:+1 415 555 0100` gives `whatsapp:+14155550100`.
    let channel = written.split_once(':').filter(|(channel, rest)| {
        channel.chars().all(char::is_alphabetic) && rest.trim().starts_with('+')
    });
    let address = channel.and_then(|(channel, rest)| Some(format!("{channel}:{}", number(rest)?)));
    address.or_else(|| Some(trim(text).to_owned()))
}

/// Returns true for a number such as `4.47400E+11`, whose last digits a spreadsheet has dropped. It
/// requires a decimal separator or `+`, because `3E8` can be an SMS sender id.
fn is_scientific(written: &str) -> bool {
    let mut parts = written.rsplit(':');
    let number = parts.next().unwrap_or(written).trim().replace(',', ".");
    number.contains(['.', '+']) && number.contains(['e', 'E']) && number.parse::<f64>().is_ok()
}

fn number(written: &str) -> Option<String> {
    let written: String = written.chars().map(ascii_digit).collect();
    let has_digits = |text: &str, most| {
        (1..=most).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())
    };

    // Return `+` and up to 15 digits unchanged, even with a trunk prefix. SMS providers send this
    // form, and it must still match the rows that are already stored.
    if written
        .strip_prefix('+')
        .is_some_and(|digits| has_digits(digits, 15))
    {
        return Some(written);
    }

    // Reject `+4930123456.0` from a spreadsheet. Removing the dot would append a wrong digit.
    if written
        .strip_suffix(".0")
        .is_some_and(|whole| has_digits(whole.trim_start_matches('+'), 17))
    {
        return None;
    }

    let number = without_punctuation(&written);
    if has_digits(&number, 8) {
        return Some(number);
    }

    // Reject Australia's international prefix, as in `0011 49…`. It would be misread as `+1 149…`,
    // and no North American number begins with 1.
    if number.starts_with("0011") {
        return None;
    }
    let digits = after_exit_code(&number).filter(|digits| has_digits(digits, 18))?;
    let digits = without_trunk_prefix(digits)?;
    let is_possible = match digits.as_bytes() {
        [b'0', ..] => false,
        [b'1', national @ ..] => national.len() == 10,
        all => all.len() <= 15,
    };
    is_possible.then(|| format!("+{digits}"))
}

fn after_exit_code(number: &str) -> Option<&str> {
    number.strip_prefix('+').or(number.strip_prefix("00"))
}

/// Removes separators, and the `(0)` with which people mark a trunk prefix.
fn without_punctuation(written: &str) -> String {
    let is_kept = |c: &char| !c.is_whitespace() && !"-./()".contains(*c);
    let whole: String = written.chars().filter(is_kept).collect();
    match after_exit_code(&whole).and_then(|digits| split_country(digits, LEADING_ZERO)) {
        Some(_) => whole,
        None => written.replace("(0)", "").chars().filter(is_kept).collect(),
    }
}

/// Splits `digits` into country code and remainder, if they begin with one of `countries`. At most
/// one can match, because no country code is a prefix of another.
fn split_country<'a>(digits: &'a str, countries: &[u16]) -> Option<(&'a str, &'a str)> {
    let mut splits = (1..=3).filter_map(|length| digits.split_at_checked(length));
    splits.find(|(country, _)| {
        country
            .parse()
            .is_ok_and(|country| countries.contains(&country))
    })
}

/// Removes the trunk prefix after the country code: `4407400123456` gives `447400123456`. Returns
/// `None` if another 0 follows the removed 0, as in `44007400…`.
fn without_trunk_prefix(digits: &str) -> Option<String> {
    let shortened = TRUNK_PREFIXES.iter().find_map(|(country, prefix, length)| {
        let national = digits.strip_prefix(country)?.strip_prefix(prefix)?;
        (national.len() == *length && !national.starts_with('0'))
            .then(|| format!("{country}{national}"))
    });
    if shortened.is_some() {
        return shortened;
    }

    let Some((country, national)) = split_country(digits, TRUNK_ZERO) else {
        return Some(digits.to_owned());
    };
    let national = national.strip_prefix('0').unwrap_or(national);
    let mobile = if country == "54" {
        argentine_mobile(national)
    } else {
        None
    };
    let national = mobile.as_deref().unwrap_or(national);
    (!national.starts_with('0')).then(|| format!("{country}{national}"))
}

/// Converts an Argentine mobile number from its domestic form (area code, 15, number) to the
/// international one: `111523456789` gives `91123456789`. Returns `None` for other numbers.
fn argentine_mobile(national: &str) -> Option<String> {
    if national.len() != 12 {
        return None;
    }

    let mut splits = (2..=4).filter_map(|length| national.split_at_checked(length));
    splits.find_map(|(area, rest)| Some(format!("9{area}{}", rest.strip_prefix("15")?)))
}

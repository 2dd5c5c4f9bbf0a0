//! Cleans values that people type or paste. A value whose meaning is not plain stays as it is, for a rule to refuse.

use super::fold::is_invisible;
use unicode_normalization::UnicodeNormalization;

fn is_blank(character: char) -> bool {
    character.is_whitespace() || is_invisible(character)
}

/// Removes white space and invisible characters from both ends.
pub fn trim(text: &str) -> &str {
    text.trim_matches(is_blank)
}

/// Composes and trims a name. Emoji keep the selectors and tags at their end. A blank name stays.
pub fn name(text: &str) -> String {
    let ends_emoji = |c| matches!(c, '\u{FE00}'..='\u{FE0F}' | '\u{E0000}'..='\u{E0FFF}');
    let start = text.trim_start_matches(is_blank);
    match start.trim_end_matches(|c| is_blank(c) && !ends_emoji(c)) {
        "" => text.to_owned(),
        name if name.is_ascii() => name.to_owned(),
        name => name.nfc().collect(),
    }
}

/// Composes and trims a code, removes its invisible characters, and writes dashes and full-width forms in ASCII.
pub fn code(text: &str) -> String {
    let visible = trim(text).chars().filter(|c| !is_invisible(*c));
    visible.map(narrow).nfc().collect()
}

fn narrow(character: char) -> char {
    match character {
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        '\u{FF01}'..='\u{FF5E}' => char::from((character as u32 - 0xFEE0) as u8),
        other => other,
    }
}

/// Returns the [`code`] in upper case.
pub fn currency(text: &str) -> String {
    code(&code(text).to_ascii_uppercase())
}

/// Returns the [`code`] in lower case.
pub fn slug(text: &str) -> String {
    code(&text.to_lowercase())
}

/// As [`slug`], but keeps the joiners with which Persian and Indic words and emoji are spelled.
pub fn tag(text: &str) -> String {
    let mut tag = String::new();
    for character in trim(text).to_lowercase().chars().map(narrow) {
        let joins = matches!(character, '\u{200C}' | '\u{200D}') && tag.ends_with(|c| matches!(c, '\u{600}'..='\u{DFF}' | '\u{2600}'..='\u{27BF}' | '\u{1F000}'..='\u{1FFFF}'));
        if joins || !is_invisible(character) {
            tag.push(character);
        }
    }
    tag.nfc().collect()
}

/// Removes a leading scheme such as `tel:`, in any case and as often as it was pasted.
pub(super) fn without_scheme<'a>(mut text: &'a str, scheme: &str) -> &'a str {
    while let Some((start, rest)) = text.split_at_checked(scheme.len())
        && start.eq_ignore_ascii_case(scheme)
    {
        text = rest;
    }
    text
}

/// Returns the address in `Ada <ada@example.org>`, `mailto:ada@example.org` or `ada @ example.org`, in its own case.
pub fn email(text: &str) -> Option<String> {
    let text = code(text);
    // An address that was copied from a list keeps its separator.
    let text = text.trim_end_matches([',', ';']).trim_end();
    let address = match text.strip_suffix('>').and_then(|rest| rest.split_once('<')) {
        // An address before the bracket may be another recipient.
        Some((name, address)) if !name.contains('@') => address.trim(),
        _ => text,
    };
    let mailbox = without_scheme(address, "mailto:");
    let (local, domain) = mailbox.split_once('@')?;
    let domain = match domain.split_once('?') {
        // A link's fields may name another recipient.
        Some((domain, fields)) if mailbox != address && !fields.contains('@') => domain,
        _ => domain,
    };
    let domain = domain.replace(['。', '｡'], ".");
    let local = local.trim();
    let domain = domain.trim().trim_end_matches('.');
    let is_foreign = |c: char| c.is_whitespace() || c.is_control() || "@<>,;:".contains(c);
    let is_part = |part: &str| !part.is_empty() && !part.contains(is_foreign);
    let is_label =
        |label: &str| is_part(label) && !label.contains(|c| "?!#&=/\\()\"'’”»…".contains(c));
    (local.split('.').all(is_part) && domain.split('.').all(is_label))
        .then(|| format!("{local}@{domain}"))
}

/// Returns the spellings that reach the same mailbox: as given, and composed with the domain in Unicode and in ASCII.
pub fn email_spellings(address: &str) -> Vec<String> {
    let mut spellings = vec![address.to_owned()];
    let composed: String = address.nfc().collect();
    if let Some((local, domain)) = composed.rsplit_once('@')
        && let Ok(ascii) = idna::domain_to_ascii(domain)
    {
        let unicode = idna::domain_to_unicode(&ascii).0;
        spellings.extend([unicode, ascii].map(|domain| format!("{local}@{domain}")));
    }
    spellings.dedup();
    spellings
}

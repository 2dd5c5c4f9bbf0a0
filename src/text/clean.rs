//! Normalizes values that people type or paste. It does not guess: an ambiguous value is returned
//! unchanged or as `None`, so that a constraint or value rule can reject it.

use super::fold::is_invisible;
use unicode_normalization::UnicodeNormalization;

fn is_blank(character: char) -> bool {
    character.is_whitespace() || is_invisible(character)
}

/// Removes white space and invisible characters from both ends.
pub fn trim(text: &str) -> &str {
    text.trim_matches(is_blank)
}

/// Checks whether an invisible character selects the form of the last letter of `text`, as a joiner
/// does in Malayalam, and a variation selector in Mongolian, Burmese and Chinese. A non-joiner does
/// nothing at the end of an Arabic or Persian word.
fn shapes_last_letter(text: &str, invisible: char) -> bool {
    text.ends_with(|letter| match invisible {
        '\u{200C}' => matches!(letter, '\u{900}'..='\u{DFF}'),
        '\u{200D}' => matches!(letter, '\u{620}'..='\u{DFF}' | '\u{1820}'..='\u{18AA}'),
        '\u{180B}'..='\u{180D}' | '\u{180F}' => matches!(letter, '\u{1820}'..='\u{18AA}'),
        '\u{FE00}'..='\u{FE0D}' | '\u{E0100}'..='\u{E01EF}' => matches!(letter, '\u{1000}'..='\u{109F}' | '\u{3400}'..='\u{9FFF}' | '\u{20000}'..='\u{3FFFF}'),
        _ => false,
    })
}

/// Removes the characters at the end for which `is_removed` is true, except one that shapes the
/// last letter.
fn trim_word_end(text: &str, is_removed: impl Fn(char) -> bool) -> &str {
    let word = text.trim_end_matches(is_removed);
    match text[word.len()..].chars().next() {
        Some(next) if shapes_last_letter(word, next) => &text[..word.len() + next.len_utf8()],
        _ => word,
    }
}

/// Trims a name and converts it to Unicode NFC. Keeps trailing invisible characters that belong to
/// an emoji or a letter. A blank name is returned unchanged.
pub fn name(text: &str) -> String {
    let ends_emoji = |c| matches!(c, '\u{FE00}'..='\u{FE0F}' | '\u{E0000}'..='\u{E0FFF}');
    let start = text.trim_start_matches(is_blank);
    match trim_word_end(start, |c| is_blank(c) && !ends_emoji(c)) {
        "" => text.to_owned(),
        name if name.is_ascii() => name.to_owned(),
        name => name.nfc().collect(),
    }
}

/// Trims the text, removes invisible characters, converts dashes and full-width forms to ASCII, and
/// applies Unicode NFC: `ＡＢ–1` gives `AB-1`.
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

/// Normalizes with [`code`], and converts ASCII letters to upper case: `ｅｕｒ` gives `EUR`.
pub fn currency(text: &str) -> String {
    code(&code(text).to_ascii_uppercase())
}

/// Converts to lower case, and normalizes with [`code`]: `My–Page` gives `my-page`.
pub fn slug(text: &str) -> String {
    code(&text.to_lowercase())
}

/// Trims, lowercases and removes invisible characters like [`slug`], but keeps the zero-width
/// joiners and non-joiners inside Persian and Indic words and emoji, whose spelling needs them.
/// It also keeps the invisible characters that shape a letter.
pub fn tag(text: &str) -> String {
    let mut tag = String::new();
    let trimmed = trim_word_end(text.trim_start_matches(is_blank), is_blank);
    for character in trimmed.to_lowercase().chars().map(narrow) {
        let joins = matches!(character, '\u{200C}' | '\u{200D}') && tag.ends_with(|c| matches!(c, '\u{600}'..='\u{DFF}' | '\u{2600}'..='\u{27BF}' | '\u{1F000}'..='\u{1FFFF}'));
        if joins || shapes_last_letter(&tag, character) || !is_invisible(character) {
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

/// Extracts the address from `Ada <ada@example.org>`, `mailto:ada@example.org` or
/// `ada @ example.org`, preserving its case. Returns `None` unless there is exactly one address.
pub fn email(text: &str) -> Option<String> {
    let text = code(text);
    // Remove the trailing separator of an address that was copied from a list.
    let text = text.trim_end_matches([',', ';']).trim_end();
    let address = match text.strip_suffix('>').and_then(|rest| rest.split_once('<')) {
        // Drop the name in `Ada <ada@x.org>`. In `bob@x.org <ada@x.org>` it may be a second
        // recipient, so that text stays whole and is rejected.
        Some((name, address)) if !name.contains('@') => address.trim(),
        _ => text,
    };

    let mailbox = without_scheme(address, "mailto:");
    let (local, domain) = mailbox.split_once('@')?;
    let domain = match domain.split_once('?') {
        // Drop `?subject=Hi` from a `mailto:` link. `?cc=bob@x.org` adds a second recipient, so it
        // stays, and the address is rejected.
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

/// Returns the spellings of one mailbox: as given, and in NFC with its domain in Unicode
/// (`a@bücher.example`) and in Punycode (`a@xn--bcher-kva.example`).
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

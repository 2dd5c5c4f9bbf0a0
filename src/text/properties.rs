//! Seeded property tests of cleaning, folding and search.

use crate::text::{clean, excerpt, fold, link, phone, query, terms};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

/// Generates short texts that mix random characters with pieces such as `mailto:` and `(0)`, which
/// the tested functions treat specially and chance alone would rarely produce.
fn typed() -> impl Strategy<Value = String> {
    const PIECES: &[&str] = &[
        " ", "\u{A0}", "\u{200B}", "\u{200D}", "\u{FE0F}", "\u{301}", "\u{338}", "-", "–", "+",
        "00", "(0)", "4155550", "@", "＠", "<", ">", "\"", ":", "tel:", "mailto:", " or ", "e",
        "Ada", "İ", "ß", "Σ", "番", "ﾞ", "\u{1112}", "\u{1161}", "ی", "™",
    ];
    let piece = prop_oneof![
        4 => prop::sample::select(PIECES).prop_map(str::to_owned),
        1 => any::<char>().prop_map(String::from),
    ];
    prop::collection::vec(piece, 0..9).prop_map(|pieces| pieces.concat())
}

fn verbatim(tokens: &str) -> Vec<(String, u16)> {
    tokens
        .split_whitespace()
        .map(str::to_owned)
        .zip(1..)
        .collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Default::default() })]

    #[test]
    fn cleaning_twice_equals_cleaning_once(text in typed(), domain in typed()) {
        for clean in [clean::name, clean::code, clean::slug, clean::tag, clean::currency, fold::fold] {
            prop_assert_eq!(clean(&clean(&text)), clean(&text));
        }
        if let Some(number) = phone::clean(&text) {
            prop_assert_eq!(phone::clean(&number), Some(number));
        }
        if let Some(email) = clean::email(&format!("{text}@{domain}")) {
            prop_assert_eq!(&clean::email_spellings(&email)[0], &email);
            prop_assert_eq!(clean::email(&email), Some(email));
        }
    }

    #[test]
    fn no_remainder_hides_a_script(text in typed()) {
        let script = format!("JavaScript:{text}");
        prop_assert!(link::runs_code(&script));
        prop_assert!(link::runs_code(&text) || !link::runs_code(clean::trim(&text)));
    }

    #[test]
    fn no_token_can_break_out_of_a_query(text in typed()) {
        prop_assert!(!terms::document(&text, 100).contains(['\'', '\\', '<']));
        let written = query::write(&text, &verbatim, &verbatim, true).unwrap_or_default();
        prop_assert_eq!(written.matches('(').count(), written.matches(')').count());
    }

    #[test]
    fn an_excerpt_has_only_its_own_tags(text in typed(), other in typed(), times in 1..20usize) {
        let html = excerpt::excerpt(&(other + &text).repeat(times), &text, &verbatim, true);
        prop_assert_eq!(html.matches("<b>").count(), html.matches("</b>").count());
        prop_assert!(!html.replace("<b>", "").replace("</b>", "").contains(['<', '>', '"']));
    }
}

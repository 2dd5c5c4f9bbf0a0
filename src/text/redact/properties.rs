//! Property tests of the redactor. Its examples are SQL tests in `pgrx-tests/engines/person/`.

use super::{Redactor, TextKind};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

const TEXT: &str = "([ab1@.+ (\"\\\\\n\u{301}\u{200B}민山-]|\\PC){0,24}";

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_document_is_redacted_as_its_texts_are_and_keeps_its_keys(before in TEXT, name in TEXT, contact in TEXT) {
        let text = format!("{before}{name} {contact}");
        let names = [name];
        let contacts = [contact];
        for kind in [TextKind::Own, TextKind::Shared, TextKind::Record, TextKind::Evidence] {
            let redactor = Redactor::new(&names, &contacts, kind, "…", drop);
            let redacted: Value = serde_json::from_str(&redactor.json(&json!({&text: [&text, -1]}).to_string()))?;
            prop_assert_eq!(redacted, json!({&text: [redactor.text(&text), -1]}));
        }
    }

    #[test]
    fn the_name_goes_and_every_other_byte_stays(before in TEXT, after in TEXT) {
        let redactor = Redactor::new(&["Zoë Quill".to_owned()], &[], TextKind::Shared, "…", drop);
        prop_assert_eq!(redactor.text(&format!("{before}, ZOE\u{308}\nquill, {after}")), format!("{before}, …, {after}"));
    }
}

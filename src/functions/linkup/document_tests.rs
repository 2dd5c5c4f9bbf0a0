use super::*;
use proptest::prelude::*;

fn faults(kind: &str, text: &str) -> String {
    fault(kind, text).expect("a kind").unwrap_or_default()
}

#[test]
fn the_documents_own_examples_are_valid() {
    let fingerprint = r#"{
        "connection_depth": {"range_value": 0.72, "confidence": 0.64, "freshness_days": 3, "sources": {"interview": 0.9}},
        "social_pace": {"range_value": 0.40, "confidence": 0.55, "freshness_days": 10, "sources": {"interview": 0.8, "invite_accept": 0.2}}
    }"#;
    let patterns = r#"[{"activity_key": "coffee", "motive_weights": {"connection": 0.7, "comfort": 0.6},
        "constraints": {"quiet": true, "indoor": true}, "preferred_windows": ["morning", "day"],
        "confidence": 0.7, "freshness_days": 5}]"#;
    let boundaries =
        r#"{"no_thanks": ["bars", "late_night"], "hard_constraints": {"smoking": false}}"#;
    let brief = r#"{"activity_key": "coffee", "time_window": "SAT_MORNING",
        "motive_emphasis": {"connection": 0.7, "comfort": 0.6}, "constraints": {"quiet": true},
        "group_size": {"min": 2, "max": 6}}"#;
    assert_eq!(faults("fingerprint", fingerprint), "");
    assert_eq!(faults("activity_patterns", patterns), "");
    assert_eq!(faults("boundaries", boundaries), "");
    assert_eq!(faults("brief", brief), "");
}

#[test]
fn what_the_columns_default_to_is_valid() {
    assert_eq!(faults("fingerprint", "{}"), "");
    assert_eq!(faults("activity_patterns", "[]"), "");
    assert_eq!(faults("boundaries", "{}"), "");
}

#[test]
fn a_fault_names_its_place() {
    for (kind, text, wanted) in [
        (
            "fingerprint",
            r#"{"charisma": {"confidence": 2}}"#,
            "$.charisma.confidence: 2 is not a number from 0 to 1",
        ),
        (
            "fingerprint",
            r#"{"social_pace": null}"#,
            "social_pace: invalid type: null",
        ),
        ("fingerprint", "[]", "$: invalid type"),
        (
            "fingerprint",
            r#"{"social_pace": [0.5, 0.5]}"#,
            "$.social_pace: invalid type",
        ),
        (
            "boundaries",
            r#"{"no_thanks": "bars"}"#,
            "$.no_thanks: invalid type",
        ),
        (
            "activity_patterns",
            r#"[{"activity_key": "coffee"}, {"activity_key": " "}]"#,
            "$[1].activity_key: \" \" is not a short text",
        ),
    ] {
        let found = faults(kind, text);
        assert!(found.contains(wanted), "{text}: {found}");
    }
}

#[test]
fn a_group_of_one_and_a_least_above_the_most_are_refused() {
    for size in [
        r#"{"min": 1, "max": 6}"#,
        r#"{"min": 5, "max": 4}"#,
        r#"{"max": 1}"#,
        r#"{"min": 2.5, "max": 4}"#,
    ] {
        let text =
            format!(r#"{{"activity_key": "coffee", "time_window": "SAT", "group_size": {size}}}"#);
        let found = faults("brief", &text);
        assert!(found.starts_with("$.group_size"), "{size}: {found}");
    }
}

#[test]
fn a_document_nested_too_deeply_is_a_fault_and_no_crash() {
    let deep = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    assert_ne!(faults("activity_patterns", &deep), "");
}

proptest! {
    #[test]
    fn any_text_is_judged_without_a_panic(text in ".{0,200}") {
        for kind in KINDS {
            faults(kind, &text);
        }
    }

    #[test]
    fn a_range_is_valid_exactly_if_it_is_from_zero_to_one(thousandths in -3000i32..3000, zeros in 0usize..5) {
        let sign = if thousandths < 0 { "-" } else { "" };
        let whole = thousandths.abs() / 1000;
        let number = format!("{sign}{whole}.{:03}{}", thousandths.abs() % 1000, "0".repeat(zeros));
        let text = format!(r#"{{"reliability": {{"range_value": {number}, "confidence": 0.5}}}}"#);
        prop_assert_eq!(faults("fingerprint", &text).is_empty(), (0..=1000).contains(&thousandths));
    }
}

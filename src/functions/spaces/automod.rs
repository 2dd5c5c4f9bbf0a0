//! Parses and applies the automatic moderation rules of a space (a community in the spaces module).
//!
//! A rule has a type and a JSON config, such as `rate_limit` with `{"count": 5, "seconds": 60}`. A
//! new post, answer or comment that breaks a rule is rejected or held for review, unless its author
//! has a higher role in the space than `member`.

use crate::text::json::{checked, parse};
use crate::text::{fold, link, word_boundaries};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde_json::Value;
use std::cell::RefCell;
use std::rc::Rc;
use unicode_normalization::UnicodeNormalization;

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Action {
    Refuse,
    Hold,
}

impl Action {
    pub fn name(self) -> &'static str {
        match self {
            Action::Refuse => "refuse",
            Action::Hold => "hold",
        }
    }
}

#[derive(Debug, PartialEq)]
enum AutomodKind {
    /// Broken if the author has already written at least this many texts within the config's
    /// `seconds`. Only texts in this space and of the rule's content types count.
    RateLimit(u32),
    /// Broken while the author has fewer than this many published texts in this space.
    FirstPost(u32),
    BannedDomain(Vec<Domain>),
    TrustScore(f64),
}

#[derive(Debug, PartialEq)]
pub struct AutomodRule {
    kind: AutomodKind,
    /// The content types that the rule applies to, such as `comment`. `None` means all.
    content: Option<Vec<Content>>,
    pub action: Action,
    pub message: String,
}

/// The config keys of all rule types together. Unknown keys are ignored, so that an application can
/// add its own.
#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Config {
    count: Option<Count>,
    seconds: Option<Seconds>,
    domains: Option<Domains>,
    minimum: Option<Points>,
    content: Option<Vec<Content>>,
    action: Option<Action>,
    message: Option<Message>,
    /// Makes serde refuse an array in place of the object.
    #[serde(flatten)]
    _object: (),
}

#[derive(Deserialize)]
#[serde(try_from = "u32")]
struct Count(u32);

#[derive(Deserialize)]
#[serde(try_from = "u32")]
struct Seconds;

#[derive(Deserialize)]
#[serde(try_from = "f64")]
struct Points(f64);

#[derive(Deserialize)]
#[serde(try_from = "String")]
struct Message(String);

#[derive(Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
struct Content(String);

#[derive(Debug, PartialEq, Deserialize)]
#[serde(try_from = "String")]
struct Domain(String);

#[derive(Deserialize)]
#[serde(try_from = "Vec<Domain>")]
struct Domains(Vec<Domain>);

checked! {
    u32 => Count, |value| (1..=100_000).contains(&value), "{value} is not a number from 1 to 100000", Count(value);
    u32 => Seconds, |value| (1..=31_536_000).contains(&value), "{value} seconds are none or more than a year", Seconds;
    f64 => Points, |value| value.abs() <= 1e9, "{value} is not a number from -1000000000 to 1000000000", Points(value);
    String => Message, |value| !value.trim().is_empty() && value.chars().count() <= 500, "a message has 1 to 500 characters", Message(value);
    String => Content, |value| ["post", "answer", "comment"].contains(&value.as_str()), "\"{value:.60}\" is not post, answer or comment", Content(value);
    String => Domain, |value| is_domain(&value), "\"{value:.60}\" is not a domain in lower case, such as spam.example", Domain(link::domain(&value));
    Vec<Domain> => Domains, |value| (1..=1000).contains(&value.len()), "a rule has 1 to 1000 domains", Domains(value);
}

/// Parses a rule, and fills in its type's default action and message. An error has the JSON path
/// and the reason, as in `$.count: 0 is not a number from 1 to 100000`.
pub fn parse_rule(rule_type: &str, config: &str) -> Result<AutomodRule, String> {
    let config: Config = parse(config)?;
    let own = (config.count, config.seconds, config.domains, config.minimum);
    let (kind, action, message) = match (rule_type, own) {
        ("rate_limit", (Some(Count(count)), Some(_), None, None)) => {
            let message = "Too much at once. Try again later.";
            (AutomodKind::RateLimit(count), Action::Refuse, message)
        }
        ("first_post", (count, None, None, None)) => {
            let message = match config.action {
                Some(Action::Refuse) => "New members of this space cannot post this.",
                Some(Action::Hold) | None => "What a new member writes is looked at first.",
            };
            let count = count.map_or(1, |Count(count)| count);
            (AutomodKind::FirstPost(count), Action::Hold, message)
        }
        ("banned_domain", (None, None, Some(Domains(domains)), None)) => {
            let message = "It names a site that is banned here.";
            (AutomodKind::BannedDomain(domains), Action::Refuse, message)
        }
        ("trust_score", (None, None, None, Some(Points(minimum)))) => {
            let message = match config.action {
                Some(Action::Refuse) => "You need more reputation in this space to post this.",
                Some(Action::Hold) | None => "It is looked at until its author is better known.",
            };
            (AutomodKind::TrustScore(minimum), Action::Hold, message)
        }
        _ => return Err(format!("$: {FIELDS}")),
    };

    Ok(AutomodRule {
        kind,
        content: config.content,
        action: config.action.unwrap_or(action),
        message: config
            .message
            .map_or(message.to_owned(), |Message(text)| text),
    })
}

/// Parses a rule, or returns it from this backend's cache of recently parsed rules. Otherwise a
/// list of up to 1,000 banned domains would be parsed again for each new post.
pub fn cached_rule(rule_type: &str, config: &str) -> Result<Rc<AutomodRule>, String> {
    backend_state! {
        static RECENT: RefCell<RecentRules> = RefCell::default();
    }
    RECENT.with_borrow_mut(|recent| find_or_parse(recent, rule_type, config))
}

/// A cache of parsed rules, keyed by `[rule_type, config]`, with the most recently parsed first.
type RecentRules = Vec<([String; 2], Rc<AutomodRule>)>;

fn find_or_parse(
    recent: &mut RecentRules,
    rule_type: &str,
    config: &str,
) -> Result<Rc<AutomodRule>, String> {
    const MOST_RULES: usize = 16;
    const MOST_BYTES: usize = 32 * 1024;
    let key = [rule_type, config];
    if let Some((_, known)) = recent.iter().find(|(known, _)| *known == key) {
        return Ok(Rc::clone(known));
    }

    let new = Rc::new(parse_rule(rule_type, config)?);
    if config.len() <= MOST_BYTES {
        recent.insert(0, (key.map(str::to_owned), Rc::clone(&new)));
        recent.truncate(MOST_RULES);
    }
    Ok(new)
}

const FIELDS: &str = "a rule of type rate_limit has count and seconds, first_post count, banned_domain domains, and trust_score minimum";

impl AutomodRule {
    /// Returns true if a new text breaks the rule.
    ///
    /// - `content` is `post`, `answer` or `comment`.
    /// - `fact` is a number about the author: the texts written within the time window for
    ///   `rate_limit`, the published texts for `first_post`, or the reputation for `trust_score`.
    /// - `texts`, such as title and body, are searched by `banned_domain`.
    pub fn is_broken(&self, content: &str, fact: f64, texts: &[&str]) -> bool {
        if let Some(contents) = &self.content
            && !contents.iter().any(|Content(name)| name == content)
        {
            return false;
        }

        match &self.kind {
            AutomodKind::RateLimit(count) => fact >= f64::from(*count),
            AutomodKind::FirstPost(count) => fact < f64::from(*count),
            AutomodKind::TrustScore(minimum) => fact < *minimum,
            AutomodKind::BannedDomain(domains) => {
                texts.iter().any(|text| mentions_domain(text, domains))
            }
        }
    }
}

fn is_domain(name: &str) -> bool {
    name.len() <= 253
        && name.contains('.')
        && name.to_lowercase() == name
        && name.split('.').all(|label| {
            !label.is_empty() && label.chars().all(|c| c != '.' && is_host_character(c))
        })
}

fn is_host_character(c: char) -> bool {
    word_boundaries::is_word_character(c) || matches!(c, '-' | '_' | '.')
}

/// Returns true if the text contains one of the domains or a subdomain of one. In a JSON object or
/// array, it searches the decoded keys and strings.
fn mentions_domain(text: &str, domains: &[Domain]) -> bool {
    match serde_json::from_str::<Value>(text) {
        Ok(value @ (Value::Object(_) | Value::Array(_))) => json_mentions_domain(&value, domains),
        _ => text_mentions_domain(text, domains),
    }
}

fn json_mentions_domain(value: &Value, domains: &[Domain]) -> bool {
    match value {
        Value::String(text) => text_mentions_domain(text, domains),
        Value::Array(list) => list
            .iter()
            .any(|value| json_mentions_domain(value, domains)),
        Value::Object(object) => object.iter().any(|(key, value)| {
            text_mentions_domain(key, domains) || json_mentions_domain(value, domains)
        }),
        _ => false,
    }
}

fn text_mentions_domain(text: &str, domains: &[Domain]) -> bool {
    let text = decode_like_browser(text);
    text.split_ascii_whitespace()
        .filter(|word| word.as_bytes().contains(&b'.'))
        .flat_map(|word| word.split(|c| !is_host_character(c)))
        .flat_map(hosts)
        .map(|host| host.trim_matches('.'))
        .filter(|host| host.contains('.'))
        .map(link::domain)
        .any(|host| {
            domains.iter().any(|Domain(domain)| {
                host.strip_suffix(domain.as_str())
                    .is_some_and(|rest| rest.is_empty() || rest.ends_with('.'))
            })
        })
}

/// Returns the possible host names in a run of letters and dots, including the run itself. Chinese
/// or Japanese text touches a host without spaces, so `请看spam.example吧` also gives `spam.example`.
fn hosts(run: &str) -> impl Iterator<Item = &str> {
    let parts = run.contains(word_boundaries::is_unspaced).then(|| {
        let start = run.trim_end_matches(|c| c == '.' || word_boundaries::is_unspaced(c));
        run.split(word_boundaries::is_unspaced).chain([start])
    });
    parts.into_iter().flatten().chain([run])
}

/// Undoes the disguises of a host name that a browser would still follow. It decodes `%2E` and the
/// like, removes invisible characters, and converts full stops such as `。` to dots.
fn decode_like_browser(text: &str) -> String {
    let text = percent_decode_str(text).decode_utf8_lossy();
    if text.is_ascii() {
        return text.into_owned();
    }

    let plain = |c| match c {
        '\u{3002}' | '\u{FF0E}' | '\u{FF61}' => '.',
        '\u{FF0D}' => '-',
        other => other,
    };
    text.chars()
        .filter(|c| !fold::is_invisible(*c))
        .map(plain)
        .nfc()
        .collect()
}

#[cfg(test)]
mod rules {
    use super::*;
    use proptest::prelude::*;

    fn broken(rule_type: &str, config: &str, fact: f64, text: &str) -> bool {
        parse_rule(rule_type, config)
            .unwrap()
            .is_broken("post", fact, &[text])
    }

    #[test]
    fn a_fault_names_its_path() {
        for (rule_type, config, fault) in [
            ("rate_limit", "[]", "$: invalid type: sequence"),
            (
                "rate_limit",
                r#"{"count": 5}"#,
                "$: a rule of type rate_limit has count and seconds",
            ),
            (
                "rate_limit",
                r#"{"count": 0, "seconds": 60}"#,
                "$.count: 0 is not a number from 1",
            ),
            (
                "rate_limit",
                r#"{"count": 1.5, "seconds": 60}"#,
                "$.count: invalid type",
            ),
            ("first_post", r#"{"minimum": 5}"#, "$: a rule of type"),
            ("banned_domain", "{}", "$: a rule of type"),
            (
                "banned_domain",
                r#"{"domains": []}"#,
                "$.domains: a rule has 1 to 1000 domains",
            ),
            (
                "banned_domain",
                r#"{"domains": ["a.example", "http://b.example"]}"#,
                "$.domains[1]: \"http://b.example\" is not a domain",
            ),
            (
                "banned_domain",
                r#"{"domains": ["A.example"]}"#,
                "$.domains[0]: \"A.example\" is not",
            ),
            (
                "trust_score",
                r#"{"minimum": "5"}"#,
                "$.minimum: invalid type",
            ),
            (
                "trust_score",
                r#"{"minimum": 5, "action": "ban"}"#,
                "$.action: unknown variant `ban`",
            ),
            (
                "trust_score",
                r#"{"minimum": 5, "message": " "}"#,
                "$.message: a message has 1 to 500",
            ),
            (
                "trust_score",
                r#"{"minimum": 5, "content": ["post", "poll"]}"#,
                "$.content[1]: \"poll\" is not post",
            ),
            ("captcha", "{}", "$: a rule of type"),
        ] {
            let found = parse_rule(rule_type, config).expect_err(config);
            assert!(found.starts_with(fault), "{config}: {found}");
        }
    }

    #[test]
    fn numbers_decide_at_their_edge() {
        let limit = r#"{"count": 3, "seconds": 60}"#;
        assert!(!broken("rate_limit", limit, 2.0, ""));
        assert!(broken("rate_limit", limit, 3.0, ""));
        assert!(broken("first_post", "{}", 0.0, ""));
        assert!(!broken("first_post", "{}", 1.0, ""));
        assert!(broken("trust_score", r#"{"minimum": 10}"#, 9.99, ""));
        assert!(!broken("trust_score", r#"{"minimum": 10}"#, 10.0, ""));
    }

    #[test]
    fn a_rule_speaks_of_its_content_alone() {
        let comments = parse_rule("first_post", r#"{"content": ["comment"]}"#).unwrap();
        assert!(comments.is_broken("comment", 0.0, &[]));
        assert!(!comments.is_broken("post", 0.0, &[]));
    }

    #[test]
    fn a_banned_domain_is_found_however_it_is_written() {
        let config = r#"{"domains": ["spam.example"]}"#;
        for text in [
            "see spam.example",
            "https://SPAM.example/offer?x=1",
            "http://a.b.spam.example.",
            "http://user:secret@spam.example:8080/",
            "https://spam%2Eexample/",
            "https://%73pam.example",
            "spam\u{3002}example",
            "sp\u{200B}am.exam\u{AD}ple",
            "\u{FF53}pam.example",
            "[click](//spam.example)",
            r#"{"blocks": [{"text": "a\nspam.example"}]}"#,
        ] {
            assert!(broken("banned_domain", config, 0.0, text), "{text}");
        }
    }

    #[test]
    fn another_domain_is_not_the_banned_one() {
        let config = r#"{"domains": ["spam.example"]}"#;
        for text in [
            "notspam.example",
            "spam.example.org",
            "spam example",
            "spamxexample",
            "100% spam.",
            "",
        ] {
            assert!(!broken("banned_domain", config, 0.0, text), "{text}");
        }
    }

    proptest! {
        #[test]
        fn a_banned_host_is_found_in_whatever_text(before in "[^a-zA-Z0-9._%-]{0,20}", label in "[a-z0-9]{1,9}", after in "[^\\w.%-]{0,20}") {
            let text = format!("{before} {label}.spam.example {after}");
            prop_assert!(text_mentions_domain(&text, &[Domain("spam.example".to_owned())]));
        }

        #[test]
        fn no_text_panics(text in any::<String>(), config in any::<String>()) {
            text_mentions_domain(&text, &[Domain("spam.example".to_owned())]);
            for rule_type in ["rate_limit", "first_post", "banned_domain", "trust_score"] {
                prop_assert!(parse_rule(rule_type, &config).is_err() || !config.is_empty());
            }
        }
    }

    #[test]
    fn a_remembered_rule_is_the_one_of_its_type_and_config() {
        let mut recent = RecentRules::new();
        for count in (0..40).chain((0..40).rev()) {
            let config = format!(r#"{{"count": {count}}}"#);
            for rule_type in ["first_post", "rate_limit"] {
                assert_eq!(
                    find_or_parse(&mut recent, rule_type, &config),
                    parse_rule(rule_type, &config).map(Rc::new)
                );
            }
        }
    }
}

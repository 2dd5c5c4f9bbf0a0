//! Native functions of the spaces module: time-ordered ids, automatic rules, the signatures of webhooks, and the
//! detection of card numbers.

mod automod;
mod card;
mod signature;

use crate::error;
use pgrx::Uuid;
use pgrx::prelude::*;

/// Returns a new time-ordered id: version 7 of RFC 9562. Ids of one session rise strictly. Volatile, parallel safe.
///
/// ```sql
/// SELECT community_core.uuid_v7();
/// ```
#[pg_extern(volatile, parallel_safe)]
fn uuid_v7() -> Uuid {
    Uuid::from_bytes(uuid::Uuid::now_v7().into_bytes())
}

/// Returns the first fault in the config of an automod rule, with its path; NULL if there is none.
///
/// - `rule_type`: `rate_limit` (count, seconds), `first_post` (count), `banned_domain` (domains) or
///   `trust_score` (minimum); each also action (`refuse`, `hold`), message and content (a list of
///   `post`, `answer`, `comment`).
/// - `config`: the JSON text.
///
/// NULL gives NULL. Immutable, parallel safe.
///
/// ```sql
/// SELECT community_core.automod_config_fault('rate_limit', '{"count": 5}');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn automod_config_fault(rule_type: &str, config: &str) -> Option<String> {
    automod::rule(rule_type, config).err()
}

/// Checks a text against rules. Returns one row for the rule that decides: its position (from 1), `refuse` or `hold`,
/// and its message. Returns no row if no rule is broken. A rule that refuses goes before one that holds.
///
/// - `rule_types`, `configs`: the rules; a config that `automod_config_fault` finds fault with is
///   an error (22023).
/// - `facts`: for each rule, of a rate_limit how many the author has written within its seconds, of
///   a first_post how many of the author's are published, of a trust_score the author's points;
///   NULL counts as 0.
/// - `content_type`: `post`, `answer` or `comment`. `texts`: what is written.
///
/// NULL gives no row. Immutable, parallel safe.
///
/// ```sql
/// SELECT * FROM community_core.automod_verdict(
///     '{banned_domain}', '{"{\"domains\": [\"spam.example\"]}"}', '{NULL}', 'post', '{"see spam.example"}');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn automod_verdict(
    rule_types: Vec<Option<String>>,
    configs: Vec<Option<String>>,
    facts: Vec<Option<f64>>,
    content_type: &str,
    texts: Vec<Option<String>>,
) -> TableIterator<
    'static,
    (
        name!(place, i32),
        name!(action, String),
        name!(message, String),
    ),
> {
    if rule_types.len() != configs.len() || configs.len() != facts.len() {
        error::raise(error::spaces::uneven_rules(
            rule_types.len(),
            configs.len(),
            facts.len(),
        ));
    }
    let texts: Vec<&str> = texts.iter().flatten().map(String::as_str).collect();
    let mut broken: Vec<(i32, automod::Rule)> = (1..)
        .zip(rule_types.into_iter().zip(configs).zip(facts))
        .filter_map(|(place, ((rule_type, config), fact))| {
            let (rule_type, config) = (rule_type.unwrap_or_default(), config.unwrap_or_default());
            let rule = automod::rule(&rule_type, &config).unwrap_or_else(|fault| {
                error::raise(error::spaces::automod_config(&rule_type, &fault))
            });
            rule.is_broken(content_type, fact.unwrap_or_default(), &texts)
                .then_some((place, rule))
        })
        .collect();
    broken.sort_by_key(|(place, rule)| (rule.action != automod::Action::Refuse, *place));
    TableIterator::new(
        broken
            .into_iter()
            .take(1)
            .map(|(place, rule)| (place, rule.action.name().to_owned(), rule.message)),
    )
}

/// The signature of a webhook's body sent at a time: HMAC-SHA256 over the seconds since 1970 in
/// decimal digits, a full stop, and the body in UTF-8, as 64 lower-case hexadecimal digits. A
/// receiver computes it again, compares, and refuses what is too old.
///
/// - `secret`: what sender and receiver share. `timestamp`: Unix seconds. `body`: as it is sent.
///
/// NULL gives NULL. Immutable, parallel safe.
///
/// ```sql
/// SELECT community_core.webhook_signature('a secret of the two', 1767225600, '{"type": "post.created"}');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn webhook_signature(secret: &str, timestamp: i64, body: &str) -> String {
    signature::signature(secret.as_bytes(), timestamp, body.as_bytes())
}

/// Checks whether a text contains a number that looks like that of a payment card: the start and length of a card
/// network and the Luhn check, together or grouped as on a card. Times, dated references, hashes and UUIDs do not match.
/// NULL gives NULL. Immutable, parallel safe.
///
/// ```sql
/// SELECT community_core.looks_like_card_number('paid with 4111 1111 1111 1111');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn looks_like_card_number(text: &str) -> bool {
    card::is_in(text)
}

extension_sql!(
    r#"
COMMENT ON FUNCTION looks_like_card_number(text) IS
'Returns true if a text contains a number that looks like that of a payment card: the start and length of a card network and the Luhn check (ISO/IEC 7812-1), together or grouped as on a card. Times, dated references, hashes and UUIDs do not match. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.looks_like_card_number(''paid with 4111 1111 1111 1111'')';
COMMENT ON FUNCTION uuid_v7() IS
'Returns a new time-ordered id (RFC 9562, version 7). Ids of one session rise strictly. Volatile, parallel safe. Example: SELECT community_core.uuid_v7()';
COMMENT ON FUNCTION automod_config_fault(text, text) IS
'Returns the first fault in the config of an automod rule, with its path; NULL if there is none. rule_type: rate_limit, first_post, banned_domain or trust_score; config: JSON text. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.automod_config_fault(''rate_limit'', ''{"count": 5}'')';
COMMENT ON FUNCTION automod_verdict(text[], text[], float8[], text, text[]) IS
'Checks a text against rules. Returns the position of the rule that decides (from 1), refuse or hold, and its message; no row if no rule is broken. A rule that refuses goes before one that holds. rule_types, configs: the rules; facts: a number for each, NULL is 0; content_type: post, answer or comment; texts: the text''s parts. NULL gives no row. Immutable, parallel safe. Error: 22023 a config at fault, or lists of different lengths. Example: SELECT * FROM community_core.automod_verdict(''{first_post}'', ''{"{}"}'', ''{0}'', ''post'', ''{}'')';
COMMENT ON FUNCTION webhook_signature(text, bigint, text) IS
'Returns the signature of a webhook: HMAC-SHA256 over the seconds since 1970 in decimal digits, a full stop, and the body in UTF-8, as 64 lower-case hexadecimal digits. secret: what sender and receiver share; timestamp: Unix seconds; body: as it is sent. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.webhook_signature(''a secret of the two'', 1767225600, ''{"type": "post.created"}'')';
"#,
    name = "spaces_comments",
    requires = [
        uuid_v7,
        automod_config_fault,
        automod_verdict,
        webhook_signature,
        looks_like_card_number
    ]
);

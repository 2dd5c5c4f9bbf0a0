//! SQL functions for the spaces module: time-ordered ids, automatic moderation ([`automod`]),
//! webhook signatures ([`signature`]), and the detection of payment card numbers ([`card`]). This
//! file converts the SQL arguments and raises the errors.

mod automod;
mod card;
mod signature;

use crate::error;
use crate::pg::limited::Long;
use pgrx::Uuid;
use pgrx::prelude::*;

#[pg_extern(volatile, parallel_safe)]
fn uuid_v7() -> Uuid {
    Uuid::from_bytes(uuid::Uuid::now_v7().into_bytes())
}

#[pg_extern(immutable, parallel_safe, strict)]
fn automod_config_fault(rule_type: &str, config: Long) -> Option<String> {
    automod::parse_rule(rule_type, &config).err()
}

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
    let mut broken: Vec<_> = (1..)
        .zip(rule_types.into_iter().zip(configs).zip(facts))
        .filter_map(|(place, ((rule_type, config), fact))| {
            let rule_type = rule_type.unwrap_or_default();
            let config = config.unwrap_or_default();
            let rule = automod::cached_rule(&rule_type, &config).unwrap_or_else(|fault| {
                error::raise(error::spaces::automod_config(&rule_type, &fault))
            });
            rule.is_broken(content_type, fact.unwrap_or_default(), &texts)
                .then_some((place, rule))
        })
        .collect();

    // Return the first broken rule that rejects the text, or else the first that holds it for
    // review.
    broken.sort_by_key(|(place, rule)| (rule.action != automod::Action::Refuse, *place));
    TableIterator::new(
        broken
            .into_iter()
            .take(1)
            .map(|(place, rule)| (place, rule.action.name().to_owned(), rule.message.clone())),
    )
}

#[pg_extern(immutable, parallel_safe, strict)]
fn webhook_signature(secret: &str, timestamp: i64, body: &str) -> String {
    signature::signature(secret.as_bytes(), timestamp, body.as_bytes())
}

#[pg_extern(immutable, parallel_safe, strict)]
fn looks_like_card_number(text: &str) -> bool {
    card::contains_card_number(text)
}

extension_sql_file!(
    "../../../sql/extension/spaces.sql",
    name = "spaces_comments",
    requires = [
        uuid_v7,
        automod_config_fault,
        automod_verdict,
        webhook_signature,
        looks_like_card_number
    ]
);

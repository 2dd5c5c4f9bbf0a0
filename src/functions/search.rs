//! The functions by which all modules search: the words of a text, the query, and the excerpt.
//!
//! Indexes store the results of `search_vector`. A release that changes them must rebuild those indexes.

use crate::error::required;
use crate::pg::text_search::{Language, Query, Vector};
use crate::pg::utf8::{self, Utf8};
use crate::text::{excerpt, query, terms};
use pgrx::prelude::*;

/// Shares of the 1 MB that a `tsvector` can have.
const TITLE_BYTES: usize = 20_000;
const BODY_BYTES: usize = 700_000;

#[pg_extern(immutable, parallel_safe, cost = 100)]
fn search_vector(
    language: Option<Utf8>,
    title: Option<Utf8>,
    body: Option<Utf8>,
    has_names: default!(Option<bool>, false),
) -> Vector {
    let language = Language::named(&required(language, "language").0);
    let tokens = |text: Option<Utf8>, bytes| {
        text.map(|text| terms::document(&text.0, bytes))
            .unwrap_or_default()
    };
    let (title, body) = (tokens(title, TITLE_BYTES), tokens(body, BODY_BYTES));
    let mut heading = language.vector(&title);
    // A title of only stop words keeps them.
    if !title.is_empty() && heading.is_empty() {
        heading = Language::named("simple").vector(&title);
    }
    let words = heading
        .with_top_weight()
        .followed_by(language.vector(&body));
    if has_names != Some(true) {
        return words;
    }
    let names = language.lexemes(&title).into_iter();
    let names: Vec<_> = names
        .map(|(name, _)| format!("'{}{name}'", query::NAME_MARK))
        .collect();
    words.followed_by(Vector::parse(&names.join(" ")))
}

#[pg_extern(immutable, parallel_safe, strict, cost = 100)]
fn search_query(language: Utf8, query: Utf8, has_names: default!(bool, false)) -> Option<Query> {
    let (language, simple) = (Language::named(&language.0), Language::named("simple"));
    let text = query::write(
        &query.0,
        &|tokens| language.lexemes(tokens),
        &|tokens| simple.lexemes(tokens),
        has_names,
    );
    text.as_deref().map(Query::parse)
}

#[pg_extern(immutable, parallel_safe, strict, cost = 1000)]
fn search_excerpt(language: Utf8, body: Utf8, query: Utf8, is_html: default!(bool, false)) -> Utf8 {
    let language = Language::named(&language.0);
    let passage = excerpt::excerpt(
        &body.0,
        &query.0,
        &|tokens| language.lexemes(tokens),
        is_html,
    );
    Utf8(if utf8::needs_conversion() {
        passage.replace('⟦', "[").replace('⟧', "]")
    } else {
        passage
    })
}

extension_sql_file!(
    "../../sql/extension/search.sql",
    name = "search_comments",
    requires = [search_vector, search_query, search_excerpt]
);

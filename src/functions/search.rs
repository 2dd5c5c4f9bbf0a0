//! The SQL functions for full-text search, which build a document's `tsvector`, a `tsquery` from a
//! user's input, and a highlighted excerpt.
//!
//! Indexes store the results of `search_vector`. A release that changes them must rebuild those
//! indexes.

use crate::error::required;
use crate::pg::limited::{Short, Start};
use crate::pg::text_search::{Language, concatenate, parse_query, parse_vector, with_top_weight};
use crate::pg::utf8::{self, Utf8};
use crate::text::{excerpt, query, terms};
use pgrx::datum::{TsQueryBuf, TsVectorBuf};
use pgrx::prelude::*;

type Document = Start<{ terms::DOCUMENT_CHARACTERS }>;
type Search = Start<{ query::QUERY_CHARACTERS }>;
type Passages = Start<{ excerpt::SEARCHED_CHARACTERS }>;

/// The space for a title's words in the `tsvector`. Further words are not indexed, so that title
/// and body together stay below PostgreSQL's limit of 1 MB.
const TITLE_BYTES: usize = 20_000;
const BODY_BYTES: usize = 700_000;

#[pg_extern(immutable, parallel_safe, cost = 100)]
fn search_vector(
    language: Option<Short>,
    title: Option<Document>,
    body: Option<Document>,
    has_names: default!(Option<bool>, false),
) -> TsVectorBuf {
    let language = Language::named(&required(language, "language"));
    let tokens = |text: Option<Document>, bytes| {
        text.map(|text| terms::document(&text, bytes))
            .unwrap_or_default()
    };
    let title = tokens(title, TITLE_BYTES);
    let body = tokens(body, BODY_BYTES);
    if title.is_empty() {
        return language.vector(&body);
    }

    let mut heading = language.vector(&title);
    // A title of only stop words, such as "The Who", could never be found. Index it with the
    // configuration `simple`, which keeps them.
    if heading.is_empty() {
        heading = Language::named("simple").vector(&title);
    }
    let words = concatenate(&with_top_weight(&heading), &language.vector(&body));
    if has_names != Some(true) {
        return words;
    }

    // Add the title's lexemes again as `^ada`, so that a prefix search for `^ad` matches names in
    // the title but no words of the body.
    let names = language.lexemes(&title).into_iter();
    let names: Vec<_> = names
        .map(|(name, _)| format!("'{}{name}'", query::NAME_MARK))
        .collect();
    concatenate(&words, &parse_vector(&names.join(" ")))
}

#[pg_extern(immutable, parallel_safe, strict, cost = 100)]
fn search_query(
    language: Short,
    query: Search,
    has_names: default!(bool, false),
) -> Option<TsQueryBuf> {
    let language = Language::named(&language);
    let simple = Language::named("simple");
    let text = query::write(
        &query,
        &|tokens| language.lexemes(tokens),
        &|tokens| simple.lexemes(tokens),
        has_names,
    );
    text.as_deref().map(parse_query)
}

#[pg_extern(immutable, parallel_safe, strict, cost = 1000)]
fn search_excerpt(
    language: Short,
    body: Passages,
    query: Search,
    is_html: default!(bool, false),
) -> Utf8 {
    let language = Language::named(&language);
    let passage = excerpt::excerpt(&body, &query, &|tokens| language.lexemes(tokens), is_html);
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

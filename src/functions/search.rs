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

/// Returns the words by which `search_query` finds a text, whatever their accents and Unicode forms.
///
/// - `language`: a text search configuration of `pg_catalog`, such as `english` or `simple`.
/// - `title`, `body`: the text; words of the title weigh more. NULL counts as empty.
/// - `has_names`: the title is a name, which the starts of its words find.
///
/// Immutable, parallel safe. Errors: 22004 no language, 42704 an unknown one.
///
/// ```sql
/// SELECT community_core.search_vector('english', 'Beans', 'They want water.');
/// ```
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

/// Reads the first 500 characters of `query`: words, `"a phrase"`, `or` and `-without`. `language` and `has_names` are
/// those of `search_vector`. Returns NULL for NULL and for a query without words. Immutable, parallel safe.
/// Errors: 42704 an unknown language.
///
/// ```sql
/// SELECT community_core.search_query('english', 'beans -coffee');
/// ```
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

/// Returns up to 30 words of `body` around the matches of `query` in `language`. With `is_html`, the text is escaped
/// and matches are in `<b>`. Otherwise it is plain text with U+27E6 and U+27E7 around them. NULL gives NULL. Immutable,
/// parallel safe. Errors: 42704 an unknown language.
///
/// ```sql
/// SELECT community_core.search_excerpt('english', 'They want water.', 'watering');
/// ```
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

extension_sql!(
    r#"
COMMENT ON FUNCTION search_vector(text, text, text, boolean) IS
'Returns the words by which search_query finds a text, whatever their accents and Unicode forms. language: a text search configuration of pg_catalog; title, body: the text, NULL counts as empty; has_names: the title is a name, which the starts of its words find. Immutable, parallel safe. Errors: 22004, 42704. Example: SELECT community_core.search_vector(''english'', ''Beans'', ''They want water.'')';
COMMENT ON FUNCTION search_query(text, text, boolean) IS
'Reads the first 500 characters of a query: words, "a phrase", or, -without. language, has_names: as in search_vector. Returns NULL for NULL and for a query without words. Immutable, parallel safe. Errors: 42704. Example: SELECT community_core.search_query(''english'', ''beans -coffee'')';
COMMENT ON FUNCTION search_excerpt(text, text, text, boolean) IS
'Returns up to 30 words of body around the matches of query in language. is_html: escapes the text and makes the matches bold; otherwise plain text with U+27E6 and U+27E7 around them. NULL gives NULL. Immutable, parallel safe. Errors: 42704. Example: SELECT community_core.search_excerpt(''english'', ''They want water.'', ''watering'')';
"#,
    name = "search_comments",
    requires = [search_vector, search_query, search_excerpt]
);

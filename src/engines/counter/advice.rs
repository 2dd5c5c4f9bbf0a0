//! The notices and warnings of a create call.

use super::figure::Method;
use super::group::Group;
use super::indexes;
use super::spec::{Counter, CounterKind};
use crate::error::counter as errors;
use crate::pg::catalog::{self, Required, open, qualified_name};
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Finds the application's triggers on child $1 or parent $2 whose code seems to assign to the parent's column $3.
const WRITERS: &str = r#"
SELECT quote_ident(t.tgname), t.tgrelid::regclass::text
FROM pg_trigger t JOIN pg_proc f ON f.oid = t.tgfoid, pg_class p,
     LATERAL (SELECT '"?' || regexp_replace($3, '\W', '\\\&', 'g') || '"?\s*') AS c (pattern),
     LATERAL (SELECT regexp_replace(f.prosrc, '--[^\n]*', '', 'g')) AS s (code)
WHERE t.tgrelid IN ($1, $2) AND p.oid = $2 AND NOT t.tgisinternal AND t.tgenabled IN ('O', 'A')
  AND f.pronamespace <> 'community_core'::regnamespace
  AND (s.code ~* ('(\mset\s|,)\s*' || c.pattern || '=') AND position(lower(p.relname) IN lower(s.code)) > 0
       OR t.tgrelid = $2 AND s.code ~* ('(;|\mbegin|\mthen|\melse)\s*new\.' || c.pattern || ':?=')
       OR t.tgrelid = $1 AND s.code ~* '\mexecute\M'
          AND position('\x00'::bytea || convert_to($3, 'UTF8') || '\x00'::bytea IN '\x00'::bytea || t.tgargs) > 0)
ORDER BY 2, 1"#;

pub fn warn_of_writers(counter: &Counter, child: Oid, parent: Oid) {
    let arguments = [child.into(), parent.into(), counter.column.as_str().into()];
    let found = catalog::rows(WRITERS, &arguments, |row| {
        Ok((row.required::<String>(1)?, row.required::<String>(2)?))
    });
    for (trigger, table) in found {
        errors::second_writer(&trigger, &table, &counter.title()).report(PgLogLevel::WARNING);
    }
}

pub fn warn_of_missing_index(counter: &Counter, child: Oid) {
    let child = open(child);
    if let Some(statement) = indexes::missing(counter, &child) {
        errors::missing_index(&counter.title(), &qualified_name(&child), &statement)
            .report(PgLogLevel::WARNING);
    }
}

/// Says if a new sum or average cannot be kept by adding. `groups` are all of the child, as they are once validated.
pub fn tell_of_recounts(counter: &Counter, groups: &[Group]) {
    let figures = groups.iter().filter(|group| group.parent == counter.parent);
    let mut figures = figures.flat_map(|group| &group.figures);
    if !figures.any(|figure| figure.name == counter.column && figure.method == Method::Look) {
        return;
    }
    let remedy = match counter.kind {
        CounterKind::Average => "keep a sum and a count of the same value beside it",
        CounterKind::Sum => "give it a type that holds the sum without rounding",
        _ => return,
    };
    pgrx::notice!(
        "each write recounts {} from all children of its parent; to avoid that, {remedy}",
        counter.title()
    );
}

//! Finds out whether the child has the index that a rollup reads it by.

use super::spec::{Counter, CounterKind};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, Required, qualified_name, quote_ident};
use crate::pg::trees::expression::Expression;
use pgrx::PgRelation;

/// A column ends in ` NULLS` if neither direction of the index has its NULLs where a plain ORDER BY has them.
const INDEXES: &str = "
SELECT ARRAY(SELECT pg_get_indexdef(indexrelid, place, false) || CASE WHEN indoption[place - 1] IN (1, 2) THEN ' NULLS' ELSE '' END
             FROM generate_series(1, indnkeyatts) AS place),
       pg_get_expr(indpred, indrelid)
FROM pg_index WHERE indrelid = $1 AND indisvalid";

/// Returns the columns of each index that can serve the rollup, without the leading ones that its filter fixes.
fn usable(counter: &Counter, child: &PgRelation) -> Vec<Vec<String>> {
    let filter = counter
        .filter
        .as_ref()
        .map(|sql| Expression::resolve(sql, child));
    let fixed = filter.iter().flat_map(|filter| &filter.columns);
    let mut fixed =
        Vec::from_iter(fixed.filter_map(|number| lookup::column_name(child.oid(), *number)));
    fixed.retain(|name| counter.key.iter().all(|(key, _)| key != name));
    let fixed = Vec::from_iter(fixed.iter().map(|name| quote_ident(name)));
    let indexes = catalog::rows(INDEXES, &[child.oid().into()], |row| {
        Ok((row.required::<Vec<String>>(1)?, row.get::<String>(2)?))
    });
    // A partial index helps only if the rollup's rows are all in it.
    let covers = |predicate: &String| {
        let key = |(key, _): &(String, String)| {
            *predicate == format!("({} IS NOT NULL)", quote_ident(key))
        };
        let implies = |filter: &Expression| filter.without_alias(child.oid()).contains(predicate);
        counter.key.iter().any(key) || filter.as_ref().is_some_and(implies)
    };
    let indexes = indexes
        .into_iter()
        .filter(|(_, predicate)| predicate.as_ref().is_none_or(covers));
    indexes
        .map(|(columns, _)| {
            columns
                .into_iter()
                .skip_while(|one| fixed.contains(one))
                .collect()
        })
        .collect()
}

fn key(counter: &Counter) -> Vec<String> {
    counter
        .key
        .iter()
        .map(|(child, _)| quote_ident(child))
        .collect()
}

/// Checks whether an index finds the children of one parent.
pub fn has_key(counter: &Counter, child: &PgRelation) -> bool {
    let key = key(counter);
    let begins_with_key =
        |index: &Vec<String>| index.first().is_some_and(|first| key.contains(first));
    usable(counter, child).iter().any(begins_with_key)
}

/// Returns the statement that creates the best index, unless the child has one as good.
pub fn missing(counter: &Counter, child: &PgRelation) -> Option<String> {
    let written = |sql: &str| {
        let expression = Expression::resolve(sql, child).without_alias(child.oid());
        let is_column = expression.starts_with('"') && expression.ends_with('"')
            || !expression.contains(['(', ' ']);
        if is_column {
            expression
        } else {
            format!("({expression})")
        }
    };
    let (key, mut sorted) = (key(counter), Vec::new());
    if matches!(
        counter.kind,
        CounterKind::Distinct | CounterKind::Min | CounterKind::Max
    ) {
        sorted.extend(counter.argument().as_deref().map(written));
    }
    let mut columns = [&key[..], &sorted].concat();
    for sort in &counter.order {
        let mut sort = sort.clone();
        sort.expression = written(&sort.expression);
        columns.push(sort.sql(false));
        let is_plain = sort.descending == sort.nulls_first;
        sorted.push(sort.expression + if is_plain { "" } else { " NULLS" });
    }
    let bare = |sql: &String| sql.replace(['(', ')'], "");
    let serves = |index: &Vec<String>| {
        key.iter()
            .all(|column| index.iter().take(key.len()).any(|one| one == column))
            && sorted
                .first()
                .is_none_or(|first| index.get(key.len()).map(bare) == Some(bare(first)))
    };
    if usable(counter, child).iter().any(serves) {
        return None;
    }
    let filter = counter.filter.as_ref().filter(|_| !sorted.is_empty());
    let filter = filter.map_or(String::new(), |sql| format!(" WHERE {}", written(sql)));
    // PostgreSQL cannot index a partitioned table concurrently.
    let mode = if child.is_partitioned_table() {
        ""
    } else {
        " CONCURRENTLY"
    };
    Some(format!(
        "CREATE INDEX{mode} ON {} ({}){filter}",
        qualified_name(child),
        columns.join(", ")
    ))
}

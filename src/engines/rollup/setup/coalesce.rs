//! Checks the constant of an aggregate such as `coalesce(max(points), 0)`. A rollup stores only the
//! aggregate, so the constant must be the value that a parent without children has anyway.

use crate::engines::rollup::resolve::empty_value;
use crate::engines::rollup::spec::{Rollup, RollupKind};
use crate::error::{self, rollup as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::columns::Column;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt;
use crate::pg::trees::expression;
use pgrx::pg_sys::{INT2OID, INT4OID, INT8OID, NUMERICOID};

/// Raises 0A000 if `coalesce` with the SQL `constant` could change the rollup's value. `aggregate`
/// is the argument as the user wrote it.
pub fn require_no_effect(rollup: &Rollup, parent: &OpenRelation, constant: &str, aggregate: &str) {
    // These return the value of one row even if it is NULL, which `coalesce` would replace.
    if matches!(rollup.kind, RollupKind::First | RollupKind::Last) {
        error::raise(errors::coalesce_around_row(aggregate));
    }

    let column = catalog::column(parent, &rollup.column);
    as_owner(catalog::owner(parent), || {
        // `'now'` is only a string until it gets the column's type.
        let literal = literal_if_equal(&column, constant, constant);
        if let Some(literal) = &literal {
            expression::refuse_frozen_times("aggregate", constant, literal);
        }

        let empty = empty_value(rollup, parent).unwrap_or("NULL".to_owned());
        if literal_if_equal(&column, &empty, constant).is_some() {
            return;
        }
        if rollup.kind.starts_at_zero() {
            error::raise(errors::coalesce_is_not_zero(aggregate));
        }

        let name = quote_ident(&column.name);
        error::raise(match literal {
            Some(value) => {
                errors::coalesce_is_not_default(aggregate, &rollup.parent, &name, &value)
            }
            None => errors::coalesce_does_not_fit(aggregate, &name),
        })
    });
}

/// Converts the SQL `value` to the column's type, and returns it as a literal if it then equals
/// `constant`. Returns `None` if they differ, or if one of them cannot be converted.
fn literal_if_equal(column: &Column, value: &str, constant: &str) -> Option<String> {
    // A cast to an integer type would make the constant 0.4 equal to 0.
    let common_type = match catalog::base_type(column.type_oid) {
        INT2OID | INT4OID | INT8OID => NUMERICOID,
        other => other,
    };
    let common_type = catalog::type_name(common_type, -1);
    let column_type = catalog::type_name(column.type_oid, column.type_mod);

    let sql = format!(
        "SELECT quote_nullable(stored) FROM (SELECT ({value})::{column_type}) AS converted (stored)
         WHERE stored::{common_type} IS NOT DISTINCT FROM ({constant})::{common_type}"
    );
    attempt(|| query::value(&sql, &[])).ok()?
}

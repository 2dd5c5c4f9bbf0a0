//! Checks the arguments and types that the calls which create or publish a benchmark have in common.

use crate::engines::benchmark::arithmetic::labels::MOST_DIMENSIONS;
use crate::engines::benchmark::arithmetic::statistics::{self, WIDEST_RANGE};
use crate::error::{self, benchmark as errors};
use crate::pg::catalog::{self, types::PgType};
use crate::settings;
use pgrx::pg_sys::{BOOLOID, FLOAT8OID, INT2OID, INT4OID, INT8OID, Oid};

pub struct Grouping {
    pub dimensions: Vec<String>,
    pub k: i32,
    pub minimum: Option<f64>,
    pub maximum: Option<f64>,
}

impl Grouping {
    /// Raises 22023 for an invalid argument, such as a dimension that is repeated or is in
    /// `reserved`.
    pub fn check(&self, reserved: &[&str]) {
        check_grouping(&self.dimensions, self.k);
        check_range(self.minimum, self.maximum);
        for (argument, limit) in [("minimum", self.minimum), ("maximum", self.maximum)] {
            if let Some(limit) = limit.filter(|limit| limit.abs() > WIDEST_RANGE.1) {
                refuse(argument, &limit, "a number from -1e30 to 1e30");
            }
        }
        for (index, name) in self.dimensions.iter().enumerate() {
            if reserved.contains(&name.as_str()) || self.dimensions[..index].contains(name) {
                let wanted = format!("each column once, and none of: {}", reserved.join(", "));
                refuse("dimensions", &self.dimensions.join(", "), &wanted);
            }
        }
    }
}

/// The type and the range of the published value. A boolean counts as 0 or 1, which is also its
/// default range.
pub struct Measure {
    base_type: Oid,
    pub range: Option<(f64, f64)>,
}

impl Measure {
    pub fn new(type_oid: Oid, grouping: &Grouping) -> Measure {
        let base_type = catalog::base_type(type_oid);
        let mut range = grouping.minimum.zip(grouping.maximum);
        if base_type == BOOLOID {
            range.get_or_insert((0.0, 1.0));
        } else if PgType::of(base_type).category != b'N' {
            let found = catalog::short_type_name(type_oid, -1);
            error::raise(errors::value_is_no_number(&found));
        }
        Measure { base_type, range }
    }

    pub fn step(&self) -> Option<f64> {
        let (minimum, maximum) = self.range?;
        Some(statistics::step(minimum, maximum))
    }

    /// Casts the SQL expression `value` to `integer` if it is boolean, and otherwise returns it as
    /// is.
    pub fn as_number(&self, value: &str) -> String {
        if self.base_type == BOOLOID {
            format!("({value})::integer")
        } else {
            value.to_owned()
        }
    }

    /// Casts the SQL expression `value` to `float8`. A `numeric` beyond ±1e30 becomes NaN, because
    /// the error of an overflowing cast would print the person's value.
    pub fn as_float(&self, value: &str) -> String {
        let value = self.as_number(value);
        if [BOOLOID, INT2OID, INT4OID, INT8OID, FLOAT8OID].contains(&self.base_type) {
            return format!("({value})::pg_catalog.float8");
        }
        format!(
            "CASE WHEN pg_catalog.abs(({value})::numeric) OPERATOR(pg_catalog.>) 1e30 THEN 'NaN'
                  ELSE pg_catalog.round(({value})::numeric, 40)::pg_catalog.float8 END"
        )
    }
}

pub fn require_boolean_consent(type_oid: Oid) {
    if catalog::base_type(type_oid) != BOOLOID {
        let found = catalog::short_type_name(type_oid, -1);
        error::raise(errors::consent_is_no_boolean(&found));
    }
}

pub fn refuse(argument: &str, value: &dyn ToString, wanted: &str) -> ! {
    let value = value.to_string();
    error::raise(errors::bad_argument(argument, &value, wanted))
}

pub fn check_grouping(dimensions: &[String], k: i32) {
    let min_k = settings::min_k();
    if k < min_k {
        error::raise(errors::below_min_k(k, min_k));
    }
    if dimensions.len() > MOST_DIMENSIONS {
        refuse("dimensions", &dimensions.join(", "), "at most 4 dimensions");
    }
}

pub fn check_range(minimum: Option<f64>, maximum: Option<f64>) {
    match (minimum, maximum) {
        (None, None) => {}
        (Some(minimum), Some(maximum)) if minimum < maximum => {}
        (minimum, _) => {
            let value = minimum.map_or("NULL".to_owned(), |minimum| minimum.to_string());
            let wanted = "both minimum and maximum, the smaller first, or neither";
            refuse("minimum", &value, wanted);
        }
    }
}

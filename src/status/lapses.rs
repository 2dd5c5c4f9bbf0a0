//! The checks for rules that have ended, although no call ended them.

use super::row::Row;
use crate::attachment::lapse::Lapse;
use crate::engines::{audit, benchmark, input, protect};

type Find = fn() -> Vec<Lapse>;

pub const CHECKS: [(&str, Find); 5] = [
    ("recording_lost", audit::lapses::recordings),
    ("auditor", audit::lapses::auditors),
    ("column_unprotected", protect::lapses::columns),
    ("column_without_rule", input::lapses::columns),
    ("benchmark_rest", benchmark::setup::checks::resting),
];

pub fn rows(check: &str, lapses: Vec<Lapse>) -> Vec<Row> {
    let row = |Lapse {
                   object,
                   detail,
                   hint,
               }| {
        let (level, unit) = ("warn".to_owned(), "objects".to_owned());
        (
            check.to_owned(),
            Some(object),
            level,
            Some(1.into()),
            Some(unit),
            Some(detail),
            Some(hint),
        )
    };
    lapses.into_iter().map(row).collect()
}

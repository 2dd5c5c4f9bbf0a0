//! The checks for rules that have ended, although no call ended them.

use super::row::Row;
use crate::attachment::kind::{Engine, Kind};
use crate::attachment::lapse::Lapse;
use crate::attachment::lost;
use crate::attachment::table::Table;
use crate::engines::audit::recording::{OwnRecording, leaks};
use crate::engines::{self, audit, benchmark, input, pair, person, protect};

type Find = fn() -> Vec<Lapse>;

pub const CHECKS: [(&str, Find); 5] = [
    ("recording_lost", audit::lapses::recordings),
    ("auditor", audit::lapses::auditors),
    ("column_unprotected", protect::lapses::columns),
    ("column_without_rule", input::lapses::columns),
    ("benchmark_rest", benchmark::setup::checks::resting),
];

type FindAmong = fn(&[OwnRecording]) -> Vec<Lapse>;

/// These run as the caller, and read a log as its owner.
pub const OF_RECORDINGS: [(&str, FindAmong); 5] = [
    ("audit_key", audit::recording::key::lapses),
    ("audit_secret", audit::exposure::secrets::lapses),
    ("audit_reader", audit::exposure::readers::lapses),
    ("audit_exclusion", |all| leaks::lapses(all, &engines::all())),
    ("audit_new_table", |all| {
        audit::tables::new_tables::lapses(all, &engines::all())
    }),
];

type FindCounted = fn() -> Vec<(Lapse, i64)>;

/// The findings of the daily checks, with their units.
pub const COUNTED: [(&str, &str, FindCounted); 2] = [
    ("personal_data_in_log", "entries", person::leftovers::lapses),
    ("match_missing", "pairs", pair::missing::lapses),
];

pub fn rows(check: &str, lapses: Vec<Lapse>) -> Vec<Row> {
    counted_rows(
        check,
        "objects",
        lapses.into_iter().map(|lapse| (lapse, 1)).collect(),
    )
}

pub fn counted_rows(check: &str, unit: &str, lapses: Vec<(Lapse, i64)>) -> Vec<Row> {
    let row = |(lapse, count): (Lapse, i64)| {
        Row::warning(check, lapse.object, lapse.detail)
            .with_value(count, unit)
            .with_hint(lapse.hint)
    };
    lapses.into_iter().map(row).collect()
}

/// Leaves out the recordings that `recording_lost` names among the `known` rows, so that one fault has one hint.
pub fn lost_rules(known: &[Row]) -> Vec<Row> {
    let is_named = |engine: &Engine, table: &Table| {
        let object = Some(table.name.to_string());
        std::ptr::eq(engine, audit::spec::Recording::engine())
            && known
                .iter()
                .any(|row| row.check == "recording_lost" && row.object == object)
    };
    rows("rule_lost", lost::lapses(&engines::all(), is_named))
}

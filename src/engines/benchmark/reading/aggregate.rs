//! The aggregates `k_anonymous_count`, `k_anonymous_avg` and `k_anonymous_percentile`. They work in
//! any query, use one value per person, and return NULL for fewer than k people.

use crate::engines::benchmark::arithmetic::statistics::windows;
use crate::error::{self, required};
use crate::pg::aggregate::{state, with_state};
use crate::pg::allocator;
use crate::pg::limited::{self, MB};
use crate::settings;
use pgrx::datum::Uuid;
use pgrx::prelude::*;
use pgrx::{AnyNumeric, Internal, pg_sys};
use rustc_hash::FxHashMap;
use std::cell::Cell;

/// The time of a value, and the value. Of a person's rows, the one with the largest pair is used:
/// the latest, or the largest value if the times are equal or missing. So row order does not
/// matter.
type Observed = (Option<TimestampWithTimeZone>, AnyNumeric);

#[derive(Default)]
struct AggregateState {
    k: usize,
    fraction: Option<f64>,
    observed: FxHashMap<Uuid, Observed>,
}

/// At every 512th call in the session, raises 53200 unless 48 MB can be allocated. That is enough
/// for the next 512 rows, because a `numeric` has at most 72 kB.
fn require_room_for_next_rows() {
    const ROWS: usize = 512;
    backend_state! {
        static ADDED: Cell<usize> = const { Cell::new(0) };
    }
    if ADDED.replace(ADDED.get() + 1).is_multiple_of(ROWS) {
        limited::require_free_memory(48 * MB);
    }
}

fn add(
    people: Internal,
    call: pg_sys::FunctionCallInfo,
    k: Option<i32>,
    subject: Option<Uuid>,
    value: Option<AnyNumeric>,
    observed_at: Option<TimestampWithTimeZone>,
) -> Internal {
    let k = required(k, "k");
    if k < settings::min_k() {
        error::raise(error::benchmark::below_min_k(k, settings::min_k()));
    }

    with_state(people, call, |people: &mut AggregateState| {
        people.k = people.k.max(k as usize);
        let value = value.filter(|value| !value.is_nan());
        let (Some(subject), Some(value)) = (subject, value) else {
            return;
        };

        require_room_for_next_rows();
        if allocator::fallible(|| people.observed.try_reserve(1)).is_err() {
            error::raise(error::out_of_memory(
                people.observed.len() * size_of::<Observed>(),
            ));
        }

        let observed = (observed_at, value);
        let known = people.observed.entry(subject);
        let known = known.or_insert_with(|| observed.clone());
        if *known < observed {
            *known = observed;
        }
    })
}

fn values(people: &AggregateState) -> Option<Vec<&AnyNumeric>> {
    limited::require_free_memory(2 * size_of::<usize>() * people.observed.len());
    let values = people.observed.values().map(|(_, value)| value);
    (people.observed.len() >= people.k).then(|| values.collect())
}

fn mean(values: &[&AnyNumeric]) -> AnyNumeric {
    let sum = values
        .iter()
        .inspect(|_| limited::require_free_memory(0))
        .map(|value| (*value).clone())
        .fold(AnyNumeric::default(), |sum, value| sum + value);
    sum / values.len() as i64
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_count_step(
    people: Internal,
    subject: Option<Uuid>,
    k: Option<i32>,
    call: pg_sys::FunctionCallInfo,
) -> Internal {
    add(people, call, k, subject, Some(AnyNumeric::default()), None)
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_avg_step(
    people: Internal,
    subject: Option<Uuid>,
    value: Option<AnyNumeric>,
    k: Option<i32>,
    call: pg_sys::FunctionCallInfo,
) -> Internal {
    add(people, call, k, subject, value, None)
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_avg_latest_step(
    people: Internal,
    subject: Option<Uuid>,
    value: Option<AnyNumeric>,
    k: Option<i32>,
    observed_at: Option<TimestampWithTimeZone>,
    call: pg_sys::FunctionCallInfo,
) -> Internal {
    add(people, call, k, subject, value, observed_at)
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_percentile_step(
    people: Internal,
    subject: Option<Uuid>,
    value: Option<AnyNumeric>,
    fraction: Option<f64>,
    k: Option<i32>,
    call: pg_sys::FunctionCallInfo,
) -> Internal {
    k_anonymous_percentile_latest_step(people, subject, value, fraction, k, None, call)
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_percentile_latest_step(
    people: Internal,
    subject: Option<Uuid>,
    value: Option<AnyNumeric>,
    fraction: Option<f64>,
    k: Option<i32>,
    observed_at: Option<TimestampWithTimeZone>,
    call: pg_sys::FunctionCallInfo,
) -> Internal {
    let fraction = required(fraction, "fraction");
    let people = add(people, call, k, subject, value, observed_at);
    with_state(people, call, |people: &mut AggregateState| {
        let is_same = *people.fraction.get_or_insert(fraction) == fraction;
        if !is_same || !(0.0..=1.0).contains(&fraction) {
            error::raise(error::benchmark::changing_fraction());
        }
    })
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_count_result(people: Internal) -> Option<i64> {
    Some(values(state(&people)?)?.len() as i64)
}

#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_avg_result(people: Internal) -> Option<AnyNumeric> {
    Some(mean(&values(state(&people)?)?))
}

/// Returns the mean of the k values around the percentile (k + 1 where that centres the median),
/// or NULL if [`windows`] finds none that is safe to publish.
#[pg_extern(immutable, parallel_safe)]
fn k_anonymous_percentile_result(people: Internal) -> Option<AnyNumeric> {
    let people: &AggregateState = state(&people)?;
    let mut values = values(people)?;
    values.sort_unstable_by(|a, b| {
        pgrx::check_for_interrupts();
        a.cmp(b)
    });

    let run_at = |position: i64| {
        let value = values[position as usize];
        let start = values.partition_point(|other| *other < value);
        let end = values.partition_point(|other| *other <= value);
        // A cast would fail for a `numeric` beyond the range of `float8`.
        let rough = value.to_string().parse().unwrap_or(f64::NAN);
        (rough, start as i64..end as i64)
    };
    let mut windows = windows(
        values.len() as i64,
        people.fraction?,
        people.k as i64,
        run_at,
    )?
    .to_vec();
    windows.dedup();
    let indexes = windows.into_iter().flatten();
    Some(mean(
        &indexes
            .map(|index| values[index as usize])
            .collect::<Vec<_>>(),
    ))
}

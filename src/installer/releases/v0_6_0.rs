//! Applies, during an upgrade, the withdrawals of consent that releases before 0.6.0 missed: a
//! refusal added while a consenting row remains, a consent in a virtual generated column, and a
//! change of a consent table's column that the source query reads, such as `revoked_at`.

use crate::engines::benchmark::changes::{hidden, report};
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::error;
use crate::pg::catalog::{self};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use std::collections::BTreeSet;

/// Inserts a withdrawal for each stored person who no longer consents or has left the source,
/// unless one is pending. Returns how many of these people were published.
const HIDE: &str = "
WITH gone AS (
    SELECT subject, bool_or(block IS NOT NULL) AS is_published FROM <people> AS person
    WHERE NOT EXISTS (SELECT FROM <consenting> AS source WHERE source.subject = person.subject)
      AND NOT EXISTS (SELECT FROM <withdrawn> AS known WHERE known.subject = person.subject AND kept = '{}')
    GROUP BY subject),
hidden AS (INSERT INTO <withdrawn> SELECT subject, '{}'<seen> FROM gone)
SELECT count(*) FROM gone WHERE is_published";

const HAS_REFUSAL: &str = "
SELECT true FROM <answers> AS answer JOIN <people> ON subject = person WHERE NOT enabled LIMIT 1";

/// Applies the missed withdrawals to the current user's benchmarks, and warns if published people
/// were affected. A second call finds nothing.
pub fn apply_missed_withdrawals() {
    for name in BTreeSet::from_iter(triggers::benchmarks()) {
        if name.is_complete() && name.is_owned_by(catalog::current_user()) {
            name.owner_switch()
                .run(|| match attempt_unless_locked(|| hide(&name)) {
                    Ok(None | Some(0)) => (),
                    Ok(Some(people)) => {
                        error::benchmark::missed_withdrawals(
                            &name.view(),
                            &error::benchmark::people(people),
                        )
                        .report(PgLogLevel::WARNING);
                    }
                    // A source query that fails must not stop the upgrade. Its withdrawals are
                    // unknown, so hide all statistics until the next refresh, and warn.
                    Err(reason) => {
                        query::execute_ddl(&name.sql(report::SUSPEND));
                        error::benchmark::unreadable_source(&name.view(), &reason)
                            .report(PgLogLevel::WARNING);
                    }
                });
        }
    }
}

/// Records the missed withdrawals, and returns how many published people they affect. Returns
/// `None`, without reading the source, if none of the three cases can apply to the benchmark.
fn hide(name: &BenchmarkName) -> Option<i64> {
    let consent = name.consent().filter(|consent| !consent.is_view())?;
    let table = &consent.relation;
    let is_concerned = consent.source_inputs.columns_of(table.oid).is_some()
        || !table.virtual_columns().is_empty()
        || !consent.is_keyed() && !name.rows(HAS_REFUSAL, &[], |_| ()).is_empty();

    if !is_concerned {
        return None;
    }
    let statement = name.sql(&hidden::fill_seen(name, HIDE));
    query::value(&statement, &[])
}

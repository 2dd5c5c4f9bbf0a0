//! Applies the withdrawals that releases before 0.6.0 did not see: a no beside a yes, a virtual answer, and a column of the
//! consent table that the source reads.

use crate::engines::benchmark::changes::{hidden, report};
use crate::engines::benchmark::name::BenchmarkName;
use crate::engines::benchmark::setup::triggers;
use crate::error;
use crate::pg::catalog::{self};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use std::collections::BTreeSet;

/// Hides the blocks of the people who no longer count, and counts those who were published.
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

/// Applies them to the caller's benchmarks. A second call finds nothing.
pub fn apply() {
    for name in BTreeSet::from_iter(triggers::benchmarks()) {
        if name.is_complete() && name.is_owned_by(catalog::current_user()) {
            name.owner_switch()
                .run(|| match attempt_unless_locked(|| hide(&name)) {
                    Ok(None | Some(0)) => (),
                    Ok(Some(people)) => {
                        error::benchmark::missed_withdrawals(&name.view(), people)
                            .report(PgLogLevel::WARNING);
                    }
                    // A failing source must neither stop the upgrade nor stay published.
                    Err(reason) => {
                        query::execute_ddl(&name.sql(report::SUSPEND));
                        error::benchmark::unreadable_source(&name.view(), &reason)
                            .report(PgLogLevel::WARNING);
                    }
                });
        }
    }
}

/// Reads the source only if the benchmark can have missed a withdrawal.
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

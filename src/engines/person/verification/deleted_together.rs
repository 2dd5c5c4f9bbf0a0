//! Finds the tables whose audit log entries still have the values of rows that were deleted in the
//! same transaction as a person. Transactions are identified by their start time.
//!
//! This lets `verify_erasure` warn about tables that the personal data map lacks. It is no proof,
//! because the transaction may also have deleted other people's rows.

use crate::engines::audit::log_copies::Source;
use crate::engines::audit::log_copies::logged_table::LoggedTable;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use pgrx::datum::TimestampWithTimeZone;

const DELETIONS: &str =
    "FROM ONLY <log> l WHERE coalesce(<operation>::text = 'DELETE', <new> IS NULL)";

/// Returns the start of the last transaction that deleted the person's row.
pub fn time_of_deletion(people: &LoggedTable, id: &str) -> Option<TimestampWithTimeZone> {
    let layout = &people.layout;
    let deletions = layout.sql(&format!("SELECT max(<time>) {DELETIONS}"));
    let sql = format!(
        "{deletions} AND {} AND {}",
        layout.is_among(Source::Key),
        people.is_own
    );
    query::value(&sql, &[people.spellings(id).into()])
}

/// Returns the names of the `audited` tables, all of one log, that have an unerased DELETE entry
/// from a transaction that began at one of `starts`.
pub fn tables(
    audited: &[&(RelationName, LoggedTable)],
    starts: &[TimestampWithTimeZone],
) -> Vec<String> {
    let mut found = Vec::new();
    for alike in
        audited.chunk_by(|(_, one), (_, other)| one.layout.mappings == other.layout.mappings)
    {
        let (_, first) = alike[0];
        let names = alike.iter().map(|(name, logged)| {
            format!(
                "WHEN {} THEN {} ",
                logged.is_own,
                quote_literal(&name.to_string())
            )
        });

        let kept = format!("{DELETIONS} AND <time> = ANY ($1) AND <old> IS NOT NULL");
        let sql = format!(
            "SELECT DISTINCT CASE {} END {}",
            String::from_iter(names),
            first.layout.sql(&kept)
        );
        found.extend(query::values::<String>(&sql, &[starts.to_vec().into()]));
    }
    found
}

//! Puts a pair in order after its columns were replaced. The CHECK and NOT NULL belong to the former columns.

use super::attachment::{Attachment, latest, text};
use super::table::Table;
use crate::pg::call;
use crate::pg::catalog::run;
use crate::pg::keeper::as_owner;
use crate::pg::subtransaction::{attempt, message, sql_error_code};
use pgrx::PgSqlErrorCode::{ERRCODE_LOCK_NOT_AVAILABLE, ERRCODE_T_R_DEADLOCK_DETECTED};
use pgrx::pg_sys::Oid;

const FORMER_CHECK: &str = r"
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) FROM pg_constraint
WHERE conrelid = $1 AND contype = 'c' AND conname LIKE '%\_pair\_check' AND conkey = $2";

/// Repeats the create call, or returns why the rows do not allow it. The call needs columns of one type.
pub fn order(now: &Attachment, former: &[(Oid, i16)]) -> Result<(), String> {
    let [low, high] = ["low", "high"].map(|key| text(&now.spec[key]));
    let type_of = |column| Some(Table::named(&now.name)?.column(column)?.base_type);
    if type_of(low).is_none() || type_of(low) != type_of(high) {
        return Ok(());
    }
    let former = Vec::from_iter(former.iter().map(|(_, number)| *number));
    let create = || {
        for statement in latest::<String>(FORMER_CHECK, &[now.table.into(), former.into()]) {
            run(&statement);
        }
        call::extension_function(
            "create_canonical_pair",
            &[now.table.into(), low.into(), high.into()],
        );
    };
    attempt(|| as_owner(now.owner, create)).map_err(|failure| match sql_error_code(&failure) {
        ERRCODE_LOCK_NOT_AVAILABLE | ERRCODE_T_R_DEADLOCK_DETECTED => failure.rethrow(),
        _ => message(&failure),
    })
}

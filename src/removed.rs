//! Stubs for the C functions that earlier releases had.
//!
//! A released signature and its C symbol must exist in every later release. A dump names each
//! routine in a GRANT, and its restore would stop at a missing one. Older update scripts and
//! `pg_upgrade` create functions from the symbols. `sql/extension/removed.sql` has the signatures.

use crate::error;
use pgrx::prelude::*;

/// Exports the symbol `<name>_wrapper` for each entry of the form `name => "hint";`. A stub reads no
/// argument and never returns, so it fits any signature.
macro_rules! stubs {
    ($($name:ident => $hint:literal;)*) => {$(
        #[pg_extern(sql = false)]
        fn $name() {
            error::raise(error::removed_function(stringify!($name), $hint));
        }
    )*};
}

stubs! {
    audit_after_ddl => "Call community_core.seal_audit_shape() instead.";
    audit_before_ddl => "Call community_core.seal_audit_shape() after the schema change instead.";
    run_maintenance_batch => "Run CALL community_core.maintain() instead. On version 0.3.0, run ALTER EXTENSION community_core UPDATE first.";
    undo_changes => "Call community_core.revert_changes instead, which keeps later changes without a list of columns.";

    // These four are written in SQL now, so only a database that awaits its update calls the stubs.
    create_average => "ALTER EXTENSION community_core UPDATE";
    create_counter => "ALTER EXTENSION community_core UPDATE";
    create_sum => "ALTER EXTENSION community_core UPDATE";
    drop_counter => "ALTER EXTENSION community_core UPDATE";
}

extension_sql_file!("../sql/extension/removed.sql", name = "removed");

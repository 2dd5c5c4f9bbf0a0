//! Makes transition tables readable in SQL, under the names in the trigger's REFERENCING clause.

use pgrx::pg_sys;
use pgrx::prelude::*;
use pgrx::spi::SpiClient;

/// Runs `work` with the transition tables of the trigger readable by name.
pub fn with_transition_tables<T>(trigger: &PgTrigger, work: impl FnOnce(&mut SpiClient) -> T) -> T {
    Spi::connect_mut(|client| {
        // SAFETY: SPI is connected, and the trigger's data outlives this connection. PostgreSQL takes a
        // mutable pointer but only reads it.
        unsafe {
            pg_sys::SPI_register_trigger_data(std::ptr::from_ref(trigger.trigger_data()).cast_mut())
        };
        work(client)
    })
}

/// Returns how many rows the transition tables of the trigger have in all.
pub fn count_rows(trigger: &PgTrigger) -> i64 {
    let data = trigger.trigger_data();
    let tables = [data.tg_oldtable, data.tg_newtable].into_iter();
    tables
        .filter(|table| !table.is_null())
        // SAFETY: the transition tables live as long as the trigger runs.
        .map(|table| unsafe { pg_sys::tuplestore_tuple_count(table) })
        .sum()
}

//! The tests, one file per engine and per module. `#[pg_test]`s run inside a backend, each in a
//! transaction that is rolled back; what needs several connections, a dump or a restart is in
//! `sessions/` and uses a throwaway cluster of its own.

mod attacks;
mod audit;
mod benchmark;
mod clients;
mod counter;
mod forum;
mod founders;
mod identity;
mod leaving;
mod linkup;
mod matrix;
mod module;
mod pair;
mod parts;
mod plans;
mod protect;
mod refusals;
mod request;
mod retention;
#[cfg(test)]
mod safeupdate;
mod scaling;
mod security;
#[cfg(test)]
mod sessions;
mod spaces;
mod status;
mod tenancy;
mod whole_rows;

#[pgrx::pg_schema]
mod tests {
    use pgrx::prelude::*;

    /// The fuzzer asks this. The size of the process would also count freed memory that the allocator has kept.
    #[pg_extern]
    fn bytes_in_use() -> i64 {
        crate::pg::heap::bytes_in_use() as i64
    }

    /// `sessions::cluster` runs this one first: pgrx installs the library before its first test.
    #[pg_test]
    fn the_library_is_installed() {
        let loaded = Spi::get_one::<bool>(
            "SELECT count(*) = 1 FROM pg_extension WHERE extname = 'community_core'",
        );
        assert_eq!(loaded, Ok(Some(true)));
    }
}

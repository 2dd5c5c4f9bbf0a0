//! The tests that connect to a throwaway cluster. They do not link the extension, so an edit in `src/` rebuilds none of them.
//! Their files lie beside the `#[pg_test]`s of the same subject, which `mod.rs` lists.

#![allow(clippy::disallowed_macros, reason = "these tests run in no backend")]

#[path = "."]
mod claims {
    pub mod clients {
        pub mod documents;
        pub mod mistakes;
        pub mod safeupdate;
        pub mod stackexchange;
    }
    pub mod engines {
        pub mod audit {
            pub mod chain;
        }
        pub mod benchmark {
            pub mod algebra;
            pub mod concurrency;
            pub mod histories;
        }
        pub mod rollup {
            pub mod committed;
        }
        pub mod module {
            pub mod ownership;
            pub mod removal;
        }
        pub mod pair {
            pub mod concurrency;
            pub mod lookups;
        }
        pub mod retention {
            pub mod batches;
        }
    }
    pub mod modules {
        pub mod forum {
            pub mod concurrency;
        }
        pub mod founders {
            pub mod concurrency;
        }
        pub mod linkup {
            pub mod concurrency;
            pub mod place_races;
            pub mod snapshots;
        }
        pub mod lives;
        pub mod profile_races;
        pub mod spaces {
            pub mod content_races;
            pub mod events {
                pub mod concurrency;
            }
            pub mod moderation_races;
            pub mod money {
                pub mod amount_properties;
                pub mod concurrency;
                pub mod payout_races;
            }
            pub mod story;
        }
        pub mod tenancy {
            pub mod concurrency;
        }
    }
    pub mod operations {
        pub mod backup;
        pub mod backup_recipes;
        pub mod exit;
        pub mod faults;
        pub mod installation;
        pub mod lives;
        pub mod monitoring;
        pub mod replication;
        pub mod switching;
        pub mod work;
    }
    pub mod releases;
    pub mod security {
        pub mod attacker;
        pub mod fuzzer;
        pub mod trust;
    }
    pub mod sql_cases;
    pub mod support {
        pub mod blocks;
        pub mod client;
        pub mod cluster;
        pub mod installation;
        pub mod long;
        pub mod pages;
        pub mod pool;
        pub mod populated;
        pub mod scripts;
        pub mod sessions;
        pub mod stored;
    }
    pub mod undo {
        pub mod concurrency;
    }
}

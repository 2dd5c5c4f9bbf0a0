//! Lends each running test a cluster, which later tests use again.
//! Tests that run side by side thus never see each other's roles, prepared transactions or snapshots.

use super::cluster::{Cluster, Database};
use super::installation::at_exit;
use std::sync::Mutex;

static IDLE: Mutex<Vec<&'static Cluster>> = Mutex::new(Vec::new());

/// Drops the roles that earlier tests left, but for the extension's own and those that a template needs.
const DROP_ROLES: &str = "
    DO $$ DECLARE leftover regrole; BEGIN
        FOR leftover IN SELECT oid FROM pg_roles
                        WHERE oid >= 16384 AND rolname NOT IN ('anon', 'authenticated', 'service_role') ORDER BY oid DESC LOOP
            BEGIN
                EXECUTE format('DROP ROLE %s', leftover);
            EXCEPTION WHEN dependent_objects_still_exist THEN NULL;
            END;
        END LOOP;
    END $$";

struct Lease(&'static Cluster);

impl Lease {
    fn take() -> Lease {
        let idle = IDLE.lock().expect("the idle clusters").pop();
        // After a crash, a cluster may still recover. It is left alone, so that one crash fails one test.
        let clean = |cluster: &&Cluster| cluster.administer(DROP_ROLES).is_ok();
        Lease(idle.filter(clean).unwrap_or_else(start))
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        IDLE.lock().expect("the idle clusters").push(self.0);
    }
}

fn start() -> &'static Cluster {
    let settings = ["full_page_writes = off", "max_connections = 200"];
    let cluster: &'static Cluster = Box::leak(Box::new(Cluster::start(&settings)));
    at_exit(|| cluster.remove());
    let connect = || Mutex::new(cluster.connect("postgres", "postgres"));
    cluster.administrator.get_or_init(connect);
    // The extension creates its roles, so that the first test finds the same ones as the last.
    drop(Database::with_modules(cluster, "none"));
    cluster
}

impl Cluster {
    /// Returns the cluster of this test, which must neither stop nor reconfigure it.
    /// Call it in the test's own thread: another thread gets another cluster.
    pub fn shared() -> &'static Cluster {
        thread_local! {
            static LEASE: Lease = Lease::take();
        }
        LEASE.with(|lease| lease.0)
    }
}

//! Claims that let a database grow: a module's schema is self-contained, tenants are isolated, and the engines follow
//! partitions. Each query names what offends.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::{As, refusal};
    use pgrx::prelude::*;

    const MODULE: &str =
        "WITH module AS (SELECT schema, schema::regnamespace AS oid FROM community_state.module)";

    const FOREIGN_KEY_ABROAD: &str = "SELECT k.conrelid::regclass || ': ' || k.conname
         FROM pg_constraint k JOIN module m ON m.oid = k.connamespace JOIN pg_class r ON r.oid = k.confrelid
         WHERE k.contype = 'f' AND r.relnamespace <> k.connamespace AND k.confrelid <> 'auth.users'::regclass";

    const VIEW_ABROAD: &str = "SELECT DISTINCT r.ev_class::regclass || ' reads ' || d.refobjid::regclass
         FROM pg_rewrite r JOIN pg_class v ON v.oid = r.ev_class JOIN module m ON m.oid = v.relnamespace
         JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid AND d.refclassid = 'pg_class'::regclass
         JOIN pg_class c ON c.oid = d.refobjid
         WHERE c.relnamespace <> v.relnamespace AND c.oid <> 'auth.users'::regclass
           AND c.relnamespace::regnamespace::text <> m.schema || '_private'";

    const FUNCTION_ABROAD: &str = "SELECT p.oid::regprocedure || ' names ' || o.schema
         FROM pg_proc p JOIN module m ON m.oid = p.pronamespace
         JOIN module o ON o.schema <> m.schema AND o.schema <> 'auth'
         WHERE p.prosrc ~ ('\\m' || o.schema || '[.]')";

    fn offenders(query: &str) -> Vec<String> {
        Spi::connect(|client| {
            client
                .select(&format!("{MODULE} {query}"), None, &[])?
                .map(|row| Ok(row.get::<String>(1)?.unwrap_or_default()))
                .collect::<Result<Vec<_>, spi::Error>>()
        })
        .expect("a query of the catalogue")
    }

    fn nothing(query: &str) {
        assert_eq!(offenders(query), Vec::<String>::new());
    }

    #[pg_test]
    fn a_modules_schema_is_self_contained_but_for_the_users() {
        nothing(FOREIGN_KEY_ABROAD);
        nothing(VIEW_ABROAD);
        nothing(FUNCTION_ABROAD);
    }

    #[pg_test]
    fn a_second_copy_of_each_module_is_as_self_contained_as_the_first() {
        Spi::run(
            "SELECT community_core.install_module('founders', 'second_founders');
             SELECT community_core.install_module('tenancy', 'second_tenancy')",
        )
        .expect("two copies");
        a_modules_schema_is_self_contained_but_for_the_users();
    }

    /// The three lines of docs/scaling.md.
    #[pg_test]
    fn people_of_one_tenant_read_nothing_of_another_after_a_repair_either() {
        for tenant in ["tenant_a", "tenant_b"] {
            Spi::run(&format!(
                "SELECT community_core.install_module('forum', schema => '{tenant}');
                 CREATE ROLE {tenant}_people IN ROLE authenticated;
                 REVOKE USAGE ON SCHEMA {tenant} FROM anon, authenticated;
                 GRANT USAGE ON SCHEMA {tenant} TO {tenant}_people;
                 SELECT community_core.install_module('forum', schema => '{tenant}')"
            ))
            .expect("a tenant");
        }
        let posts = |tenant: &str| {
            refusal(
                As::Owner,
                &format!(
                    "SET LOCAL ROLE tenant_a_people;
                     SELECT count(*) FROM {tenant}.community_posts"
                ),
            )
        };
        assert_eq!(posts("tenant_a"), "");
        Spi::run("RESET ROLE").expect("the owner again");
        assert_eq!(
            posts("tenant_b"),
            "42501: permission denied for schema tenant_b"
        );
    }

    #[pg_test]
    fn what_is_written_past_a_partitioned_table_is_logged_once() {
        Spi::run(
            "CREATE SCHEMA parted;
             CREATE TABLE parted.events (id int, at int, PRIMARY KEY (id, at)) PARTITION BY RANGE (at);
             CREATE TABLE parted.early PARTITION OF parted.events FOR VALUES FROM (0) TO (10);
             CREATE TABLE parted.late PARTITION OF parted.events FOR VALUES FROM (10) TO (20);
             CREATE TABLE parted.log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), action text, table_name text);
             SELECT community_core.create_audit_log('parted.log');
             SELECT community_core.audit_changes('parted.events', 'parted.log');
             INSERT INTO parted.events VALUES (1, 1), (2, 11);
             INSERT INTO parted.late VALUES (3, 12);
             UPDATE parted.events SET at = at + 10 WHERE id = 1;
             UPDATE parted.late SET at = 13 WHERE id = 3;
             DELETE FROM parted.events",
        )
        .expect("a partitioned table and its log");
        let logged = Spi::get_one::<String>(
            "SELECT string_agg(concat_ws(' ', action, table_name, entries), ', ' ORDER BY table_name, action)
             FROM (SELECT action, table_name, count(*) AS entries FROM parted.log GROUP BY 1, 2) AS entry",
        );
        assert_eq!(
            logged.expect("the log").as_deref(),
            Some("DELETE events 3, INSERT events 2, UPDATE events 1, INSERT late 1, UPDATE late 1")
        );
    }

    #[pg_test]
    fn a_partition_that_came_later_is_named_until_it_is_recorded_too() {
        Spi::run(
            "CREATE SCHEMA later;
             CREATE TABLE later.events (id int, at int, PRIMARY KEY (id, at)) PARTITION BY RANGE (at);
             CREATE TABLE later.early PARTITION OF later.events FOR VALUES FROM (0) TO (10);
             CREATE TABLE later.log (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), action text, table_name text);
             SELECT community_core.create_audit_log('later.log');
             SELECT community_core.audit_changes('later.events', 'later.log')",
        )
        .expect("a partitioned table and its log");
        let named = || {
            Spi::get_one::<String>(
                "SELECT concat_ws(' ', level, value, detail) FROM community_core.status()
                 WHERE check_name = 'audit_unrecorded' AND object = 'later.events'",
            )
            .expect("status")
            .unwrap_or_default()
        };
        assert_eq!(named(), "ok 0 every partition is recorded");
        Spi::run(
            "SET LOCAL community_core.follow_ddl = off;
             CREATE TABLE later.late PARTITION OF later.events FOR VALUES FROM (10) TO (20)
                 PARTITION BY RANGE (at);
             CREATE TABLE later.latest PARTITION OF later.late FOR VALUES FROM (15) TO (20)",
        )
        .expect("a new partition");
        assert_eq!(
            named(),
            "error 2 not recorded by its own name: later.late, later.latest"
        );
        Spi::run(
            "SELECT community_core.audit_changes('later.events', 'later.log');
             INSERT INTO later.latest VALUES (1, 15);
             INSERT INTO later.late VALUES (2, 16)",
        )
        .expect("recorded too");
        assert_eq!(named(), "ok 0 every partition is recorded");
        let logged = Spi::get_one::<String>(
            "SELECT string_agg(table_name, ', ' ORDER BY table_name) FROM later.log",
        );
        assert_eq!(logged.expect("the log").as_deref(), Some("late, latest"));
    }

    #[pg_test]
    fn an_object_that_reaches_into_another_schema_is_named() {
        Spi::run(
            "SELECT community_core.install_module('tenancy', 'careless');
             CREATE FUNCTION careless.look() RETURNS trigger LANGUAGE plpgsql AS
                 'BEGIN PERFORM FROM founders.profiles; RETURN NULL; END';
             ALTER TABLE careless.customers ADD CONSTRAINT customers_abroad_fkey FOREIGN KEY (id) REFERENCES tenancy.customers;
             CREATE VIEW careless.abroad AS SELECT id FROM tenancy.customers",
        )
        .expect("a careless community");
        assert_eq!(
            offenders(FOREIGN_KEY_ABROAD),
            ["careless.customers: customers_abroad_fkey"]
        );
        assert_eq!(
            offenders(VIEW_ABROAD),
            ["careless.abroad reads tenancy.customers"]
        );
        assert_eq!(
            offenders(FUNCTION_ABROAD),
            ["careless.look() names founders"]
        );
    }
}

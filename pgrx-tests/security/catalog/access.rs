//! Claims about what the modules show and grant to app roles.

#[pgrx::pg_schema]
pub mod tests {
    use super::super::offenders;
    use pgrx::prelude::*;

    // 0010; a view with its owner's rights has a reason, and a barrier against leaky conditions.
    #[pg_test]
    pub fn views_look_with_the_rights_of_who_asks() {
        let reading = "SELECT c.oid::regclass::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind = 'v' AND (has_any_column_privilege('anon', c.oid, 'SELECT')
                                        OR has_any_column_privilege('authenticated', c.oid, 'SELECT'))
               AND NOT coalesce('security_invoker=true' = ANY (c.reloptions), false)
               -- A published benchmark reads no table: a function answers, which asks who is asking.
               AND EXISTS (SELECT FROM pg_rewrite r JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
                           WHERE r.ev_class = c.oid AND d.refclassid = 'pg_class'::regclass AND d.refobjid <> c.oid)";
        offenders(reading, &[]);
        offenders(
            &format!(
                "{reading} AND NOT coalesce(c.reloptions && ARRAY['security_barrier=true', 'security_barrier'], false)"
            ),
            &[],
        );
    }

    // 0002
    #[pg_test]
    fn the_users_are_exposed_to_nobody() {
        offenders(
            "SELECT role FROM unnest(ARRAY['anon', 'authenticated']) AS role
             WHERE has_any_column_privilege(role, 'auth.users', 'SELECT, INSERT, UPDATE, REFERENCES')
                OR has_table_privilege(role, 'auth.users', 'DELETE, TRUNCATE, TRIGGER')
             UNION ALL
             SELECT r.ev_class::regclass::text FROM pg_depend d JOIN pg_rewrite r ON r.oid = d.objid
             WHERE d.classid = 'pg_rewrite'::regclass AND d.refobjid = 'auth.users'::regclass
               AND (has_any_column_privilege('anon', r.ev_class, 'SELECT')
                    OR has_any_column_privilege('authenticated', r.ev_class, 'SELECT'))",
            &[],
        );
    }

    // 0016, 0017
    #[pg_test]
    fn what_row_security_cannot_hold_is_read_by_no_app_role() {
        offenders(
            "SELECT c.oid::regclass::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('m', 'f') AND (has_any_column_privilege('anon', c.oid, 'SELECT')
                                                OR has_any_column_privilege('authenticated', c.oid, 'SELECT'))",
            &[],
        );
    }

    // 0023, 0026: what guests read is written out here.
    #[pg_test]
    pub fn guests_read_these_relations_and_write_none() {
        offenders(
            "SELECT c.oid::regclass::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND has_any_column_privilege('anon', c.oid, 'SELECT')",
            &[
                "forum.community_resources",
                "forum.resource_catalog",
                // No row: it is asked by resource_catalog.
                "forum.resource_files",
                "linkup.regions",
                "linkup.activity_catalogue",
                // The content of public spaces.
                "spaces.spaces",
                "spaces.space_rules",
                "spaces.privilege_thresholds",
                "spaces.post_templates",
                "spaces.posts",
                "spaces.post_versions",
                "spaces.tags",
                "spaces.post_tags",
                "spaces.tag_synonyms",
                "spaces.topic_pages",
                "spaces.questions",
                "spaces.answers",
                "spaces.comments",
                "spaces.workshops",
                "spaces.workshop_sessions",
                "spaces.materials",
                "spaces.bounties",
                "spaces.events",
                "spaces.event_ticket_types",
                // The authors of content in public spaces.
                "spaces.profiles",
            ],
        );
        offenders(
            "SELECT c.oid::regclass::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f')
               AND (has_any_column_privilege('anon', c.oid, 'INSERT, UPDATE') OR has_table_privilege('anon', c.oid, 'DELETE'))",
            &[],
        );
    }

    #[pg_test]
    fn nothing_is_granted_to_everybody_or_may_be_passed_on() {
        offenders(
            ", granted AS (
                 SELECT c.oid::regclass::text AS name, c.relowner AS owner, (aclexplode(c.relacl)).* FROM pg_class c JOIN module m ON m.oid = c.relnamespace
                 UNION ALL
                 SELECT p.oid::regprocedure::text, p.proowner, (aclexplode(coalesce(p.proacl, acldefault('f', p.proowner)))).*
                 FROM pg_proc p WHERE p.pronamespace IN (SELECT oid FROM module) OR p.pronamespace IN ('community_core'::regnamespace, 'auth'::regnamespace)
                 UNION ALL
                 SELECT n.nspname, n.nspowner, (aclexplode(n.nspacl)).* FROM pg_namespace n
                 WHERE n.oid IN (SELECT oid FROM module) OR n.nspname IN ('community_core', 'community_state', 'auth'))
             SELECT format('%s %s %s', name, grantee, privilege_type) FROM granted
             WHERE grantee <> owner AND (grantee = 0 OR is_grantable
                 OR privilege_type IN ('TRUNCATE', 'REFERENCES', 'TRIGGER', 'CREATE', 'MAINTAIN'))",
            // Indexes call this pure function as any role that writes a row.
            // The readers of benchmarks check SELECT on the view. Those of logs, and the undo, have the caller's rights.
            &[
                "community_core 0 USAGE",
                "community_core.audit_feed(regclass,text,text,text,text,timestamp with time zone,text,text,integer) 0 EXECUTE",
                "community_core.audit_history(regclass,text,regclass) 0 EXECUTE",
                "community_core.audit_row_at(regclass,text,timestamp with time zone,regclass) 0 EXECUTE",
                "community_core.audit_table_at(regclass,timestamp with time zone) 0 EXECUTE",
                "community_core.benchmark(text) 0 EXECUTE",
                "community_core.benchmark_coverage(text) 0 EXECUTE",
                "community_core.benchmark_histogram(text) 0 EXECUTE",
                "community_core.benchmark_shares(text) 0 EXECUTE",
                "community_core.bracket_statistics(double precision[],integer[],bigint[]) 0 EXECUTE",
                "community_core.is_anonymous_guest() 0 EXECUTE",
                "community_core.json_changes(jsonb,jsonb) 0 EXECUTE",
                "community_core.restore_row(regclass,text,text,jsonb,boolean) 0 EXECUTE",
                "community_core.revert_changes(regclass,text,text,boolean,text[]) 0 EXECUTE",
                "community_core.search_excerpt(text,text,text,boolean) 0 EXECUTE",
                "community_core.search_query(text,text,boolean) 0 EXECUTE",
                "community_core.search_vector(text,text,text,boolean) 0 EXECUTE",
                "community_core.undo_changes(regclass,text,text,text[],text[]) 0 EXECUTE",
                "community_core.undo_transaction(regclass,text) 0 EXECUTE",
                "community_core.verify_recording(regclass) 0 EXECUTE",
            ],
        );
    }
}

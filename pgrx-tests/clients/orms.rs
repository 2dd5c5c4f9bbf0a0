//! Ordinary clients on every table of a module: ORMs that name all columns, and requests of PostgREST that embed
//! one table in another. Everything is read from the catalogue, so a new table is covered by itself.
//!
//! The conventions of a module's SQL:
//! - No grants of columns. A policy for a role and an operation brings the privilege on the whole table.
//! - `community_core.protect_columns` says which columns a client cannot write.
//! - `writable_columns.txt` lists what people may write. A column that becomes writable must be added there.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::text;
    use pgrx::prelude::*;

    const WRITABLE: &str = include_str!("writable_columns.txt");

    /// Columns that a role may write: by privilege, less those that protect_columns keeps from it. `$1` is the
    /// schema. The key of a new row may be chosen by its client and never changes.
    const WRITES: &str = "
        SELECT r.role, o.operation, c.relname || '.' || a.attname AS name
        FROM pg_class c
        CROSS JOIN (VALUES ('anon'), ('authenticated'), ('service_role')) AS r (role)
        CROSS JOIN (VALUES ('INSERT'), ('UPDATE')) AS o (operation)
        JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
        LEFT JOIN pg_trigger t ON t.tgrelid = c.oid AND t.tgname = '_protect_columns'
        LEFT JOIN LATERAL (SELECT encode(substring(t.tgargs FOR length(t.tgargs) - 1), 'escape')::jsonb) AS p (lists) ON true
        WHERE c.relnamespace = '{schema}'::regnamespace AND c.relkind IN ('r', 'p')
          AND has_column_privilege(r.role, c.oid, a.attnum, o.operation)
          AND NOT coalesce(
              lists -> 'maintained' ? a.attname
              OR r.role <> 'service_role' AND (lists -> 'server' ? a.attname OR lists -> 'functions' ? a.attname)
              OR r.role <> 'service_role' AND o.operation = 'INSERT' AND lists -> 'initial' ? a.attname
              OR o.operation = 'UPDATE' AND lists -> 'immutable' ? a.attname, false)
          AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = c.oid AND k.contype = 'p'
                          AND k.conkey = ARRAY[a.attnum] AND t.oid IS NOT NULL)";

    /// Ways from `origin` to `target` by the rules of PostgREST's schema cache: a function that takes a row of the one
    /// and returns rows of another; else a foreign key, from either side, that the table, the constraint or the column
    /// names; or a table whose primary key holds foreign keys to both. A request needs exactly one.
    const WAYS: &str = "
        WITH relation AS (
            SELECT oid, relname::text AS name, reltype FROM pg_class
            WHERE relnamespace = '{schema}'::regnamespace AND relkind IN ('r', 'p', 'v')
        ), reference AS (
            SELECT k.conrelid AS child, k.confrelid AS parent, k.conname::text AS name, k.conkey,
                   (SELECT attname::text FROM pg_attribute WHERE attrelid = k.conrelid AND attnum = k.conkey[1]
                    AND cardinality(k.conkey) = 1) AS attribute
            FROM pg_constraint k JOIN relation p ON p.oid = k.confrelid JOIN relation c ON c.oid = k.conrelid
            WHERE k.contype = 'f' AND k.conparentid = 0
        ), computed AS (
            SELECT f.oid FROM pg_proc f JOIN relation o ON f.proargtypes[0] = o.reltype
            JOIN relation r ON r.reltype = f.prorettype
            WHERE f.pronargs = 1 AND f.proname = '{target}' AND o.name = '{origin}'
        ), way AS (
            SELECT r.name AS hint, r.attribute AS other_hint FROM reference r
            JOIN relation o ON o.oid = r.child JOIN relation t ON t.oid = r.parent
            WHERE o.name = '{origin}' AND '{target}' IN (t.name, r.name, r.attribute)
            UNION ALL
            SELECT r.name, r.attribute FROM reference r
            JOIN relation o ON o.oid = r.parent JOIN relation t ON t.oid = r.child
            WHERE o.name = '{origin}' AND '{target}' IN (t.name, r.name) AND r.child <> r.parent
            UNION ALL
            SELECT j.name, NULL FROM reference a JOIN reference b ON b.child = a.child AND b.name <> a.name
            JOIN relation j ON j.oid = a.child JOIN relation o ON o.oid = a.parent JOIN relation t ON t.oid = b.parent
            JOIN pg_constraint k ON k.conrelid = j.oid AND k.contype = 'p' AND k.conkey @> a.conkey AND k.conkey @> b.conkey
            WHERE o.name = '{origin}' AND t.name = '{target}'
        )
        SELECT CASE WHEN EXISTS (SELECT FROM computed) THEN (SELECT count(*) FROM computed)
                    ELSE (SELECT count(*) FROM way WHERE '{hint}' IN ('', hint, other_hint)) END::text";

    fn list(query: &str) -> Vec<String> {
        let joined = text(&format!(
            "SELECT string_agg(line, E'\\n' ORDER BY line) FROM ({query}) AS found (line)"
        ));
        joined.lines().map(str::to_owned).collect()
    }

    /// Every role that may write or read some columns of a table may name all of them.
    fn privileges_are_on_whole_tables(schema: &str) {
        let partial = list(&format!(
            "SELECT format('%s of %s to %s', privilege, c.relname, role) FROM pg_class c
             CROSS JOIN (VALUES ('anon'), ('authenticated'), ('service_role')) AS r (role)
             CROSS JOIN (VALUES ('SELECT'), ('INSERT'), ('UPDATE')) AS p (privilege)
             WHERE c.relnamespace = '{schema}'::regnamespace AND c.relkind IN ('r', 'p', 'v')
               AND has_any_column_privilege(role, c.oid, privilege) AND NOT has_table_privilege(role, c.oid, privilege)"
        ));
        assert_eq!(partial, [""; 0], "granted on some columns only");
    }

    /// People write the columns that `writable_columns.txt` lists, and no role writes what the database counts.
    fn people_write_what_is_listed(schema: &str) {
        let writes = WRITES.replace("{schema}", schema);
        let written = list(&format!(
            "SELECT DISTINCT lower(operation) || ' {schema}.' || name FROM ({writes}) AS w WHERE role <> 'service_role'
             UNION SELECT 'server ' || lower(operation) || ' {schema}.' || name FROM ({writes}) AS w WHERE role = 'service_role'"
        ));
        let is_allowed = |line: &String| {
            let words: Vec<_> = line.split(' ').collect();
            let (server, operation, name) = match words[..] {
                ["server", operation, name] => (true, operation, name),
                [operation, name] => (false, operation, name),
                _ => panic!("{line}"),
            };
            let (table, column) = name.rsplit_once('.').expect("a table and a column");
            let lists = |kind: &str| {
                let line = WRITABLE
                    .lines()
                    .find_map(|line| line.strip_prefix(&format!("{kind} {table}: ")));
                line.is_some_and(|columns| columns.split(", ").any(|listed| listed == column))
            };
            if server {
                !lists("counted")
            } else {
                lists(operation) || operation == "insert" && column == "id"
            }
        };
        let unlisted: Vec<_> = written.iter().filter(|line| !is_allowed(line)).collect();
        assert_eq!(unlisted, [""; 0], "writable, but not listed");
    }

    /// Each is an origin, a target, and a hint where a front end must give one.
    fn requests_can_embed(schema: &str, pairs: &[(&str, &str, &str)]) {
        for (origin, target, hint) in pairs {
            let query = WAYS.replace("{schema}", schema).replace("{origin}", origin);
            let ways = text(&query.replace("{target}", target).replace("{hint}", hint));
            assert_eq!(
                ways, "1",
                "ways from {schema}.{origin} to {target} by {hint:?}"
            );
        }
    }

    fn ordinary_clients_work(schema: &str, pairs: &[(&str, &str, &str)]) {
        privileges_are_on_whole_tables(schema);
        people_write_what_is_listed(schema);
        requests_can_embed(schema, pairs);
    }

    #[pg_test]
    fn ordinary_clients_work_on_every_table_of_founders() {
        ordinary_clients_work(
            "founders",
            &[
                ("social_feed_posts", "author", ""),
                ("social_feed_posts", "social_feed_comments", ""),
                ("social_feed_posts", "social_feed_reactions", ""),
                ("social_feed_comments", "author", ""),
                ("founder_messages", "sender", ""),
                ("founder_connections", "requester", ""),
                ("founder_connections", "recipient", ""),
                ("cohorts", "cohort_members", ""),
                ("cohort_members", "member", ""),
                ("expert_listings", "member", ""),
                ("communities", "subcommunity_sponsors", ""),
            ],
        );
    }

    #[pg_test]
    fn ordinary_clients_work_on_every_table_of_forum() {
        ordinary_clients_work(
            "forum",
            &[
                ("community_posts", "author", ""),
                ("community_posts", "community_post_replies", ""),
                ("community_posts", "community_post_likes", ""),
                ("community_post_replies", "author", ""),
                ("resource_ratings", "author", ""),
                ("community_resources", "resource_ratings", ""),
                ("community_resources", "resource_files", ""),
                ("user_goal_history", "track_goals", ""),
                ("user_goal_history", "goal_metrics", ""),
            ],
        );
    }

    #[pg_test]
    fn ordinary_clients_work_on_every_table_of_linkup() {
        ordinary_clients_work(
            "linkup",
            &[
                ("linkups", "regions", ""),
                ("linkups", "linkup_participants", ""),
                ("linkups", "linkup_invites", ""),
                ("linkup_invites", "linkups", ""),
                ("linkup_participants", "linkups", ""),
                ("linkup_participants", "users", ""),
                ("linkup_outcomes", "linkups", ""),
                ("contact_exchanges", "linkups", ""),
                ("contact_exchanges", "users", ""),
                ("users", "profiles", ""),
                ("users", "regions", ""),
                ("users", "region_memberships", ""),
            ],
        );
    }

    #[pg_test]
    fn ordinary_clients_work_on_every_table_of_tenancy() {
        ordinary_clients_work(
            "tenancy",
            &[
                ("profiles", "organizations", ""),
                ("organizations", "profiles", ""),
                ("organization_members", "profiles", ""),
                ("organization_members", "organizations", ""),
                ("customers", "revenue", ""),
                ("customers", "activities", ""),
                ("revenue", "customers", ""),
                ("profiles", "user_preferences", ""),
            ],
        );
    }

    #[pg_test]
    fn ordinary_clients_work_on_every_table_of_spaces() {
        ordinary_clients_work(
            "spaces",
            &[
                ("posts", "profiles", ""),
                ("posts", "spaces", ""),
                ("posts", "questions", ""),
                ("posts", "answers", ""),
                ("posts", "comments", ""),
                ("posts", "tags", ""),
                ("tags", "posts", ""),
                ("questions", "posts", ""),
                ("questions", "answers", ""),
                ("answers", "questions", ""),
                ("answers", "profiles", ""),
                ("answers", "comments", ""),
                ("comments", "profiles", ""),
                ("spaces", "posts", ""),
                ("spaces", "events", ""),
                ("spaces", "space_members", ""),
                ("space_members", "profiles", ""),
                ("space_members", "spaces", ""),
                ("reports", "profiles", "reporter_id"),
                ("reports", "profiles", "reported_id"),
                ("sanctions", "profiles", "profile_id"),
                ("bounties", "profiles", "sponsor_id"),
                ("bounties", "bounty_transactions", ""),
                ("events", "event_tickets", ""),
                ("event_tickets", "events", ""),
                ("event_tickets", "profiles", ""),
                ("workshops", "workshop_sessions", ""),
                ("workshops", "workshop_enrollments", ""),
                ("workshop_enrollments", "profiles", ""),
                ("direct_messages", "direct_message_messages", ""),
                ("direct_messages", "profiles", "recipient_id"),
                ("direct_message_messages", "profiles", ""),
                ("notifications", "spaces", ""),
            ],
        );
    }
}

//! Claims about the policies of the modules.

#[pgrx::pg_schema]
pub mod tests {
    use super::super::offenders;
    use pgrx::prelude::*;

    /// Splinter's way of looking at a policy: its two expressions, as Postgres writes them.
    const POLICY: &str = "policy AS (
         SELECT p.polrelid::regclass || ': ' || p.polname AS name, p.polroles, p.polpermissive, p.polrelid, p.polname,
                CASE p.polcmd WHEN '*' THEN 'rawd' ELSE p.polcmd::text END AS commands,
                pg_get_expr(p.polqual, p.polrelid) AS qual, pg_get_expr(p.polwithcheck, p.polrelid) AS with_check
         FROM pg_policy p JOIN pg_class c ON c.oid = p.polrelid JOIN module m ON m.oid = c.relnamespace)";

    // 0013, 0007, 0008
    #[pg_test]
    fn every_table_has_row_security_and_policies_for_app_roles() {
        offenders(
            "SELECT c.oid::regclass::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('r', 'p') AND NOT c.relrowsecurity",
            &[],
        );
        offenders(
            "SELECT c.oid::regclass::text || ' ' || role FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             CROSS JOIN unnest(ARRAY['anon', 'authenticated', 'service_role']) AS role
             WHERE c.relkind IN ('r', 'p')
               AND (has_any_column_privilege(role, c.oid, 'SELECT, INSERT, UPDATE') OR has_table_privilege(role, c.oid, 'DELETE'))
               AND NOT EXISTS (SELECT FROM pg_policy p WHERE p.polrelid = c.oid AND role::regrole = ANY (p.polroles))",
            &[],
        );
    }

    // 0003, and the same for every other function that is asked nothing of the row: it is asked once.
    #[pg_test]
    pub fn a_policy_asks_who_is_asking_once_and_not_for_each_row() {
        // A subquery runs once, whether it makes one call or joins two with OR.
        let asked = "regexp_replace(coalesce(qual, '') || ' ' || coalesce(with_check, ''),
            '(?i)(select|from) +(\\([a-z_.]+\\(\\) OR \\()?[a-z_.]+\\(', 'wrapped', 'g')";
        let bare = format!(
            "{asked} ~ '(auth\\.[a-z_]+|current_setting)\\('
             OR {asked} ~ ('(community_core|' || (SELECT string_agg(schema, '|') FROM module) || ')\\.[a-z_]+\\(([^a-z]*|''[^'']*''::text)\\)')"
        );
        offenders(
            &format!(", {POLICY} SELECT name FROM policy WHERE {bare}"),
            &[],
        );
    }

    // 0006
    #[pg_test]
    pub fn no_two_permissive_policies_speak_of_the_same() {
        offenders(
            &format!(
                ", {POLICY} SELECT format('%s %s %s', p.polrelid::regclass, role::regrole, command)
                 FROM policy p, unnest(p.polroles) AS role, regexp_split_to_table(p.commands, '') AS command
                 WHERE p.polpermissive GROUP BY p.polrelid, role, command HAVING count(*) > 1"
            ),
            // Materials of a workshop and of an event are two topics, each with its own rule.
            &["spaces.materials authenticated r", "spaces.materials anon r"],
        );
    }

    // 0024
    #[pg_test]
    pub fn no_policy_is_always_true_but_for_what_is_public() {
        offenders(
            &format!(
                ", {POLICY} SELECT name FROM policy
                 WHERE (btrim(coalesce(qual, with_check), '() ') = 'true' OR btrim(coalesce(with_check, qual), '() ') = 'true'
                        OR coalesce(qual, with_check) ~ '^\\(*([a-z0-9'':]+) *= *\\1\\)*$')
                   AND polroles <> ARRAY['service_role'::regrole::oid]"
            ),
            &[
                // LinkUp's public front page lists its regions and activities.
                "linkup.regions: regions_select_all_authenticated",
                "linkup.regions: regions_select_all_anon",
                "linkup.activity_catalogue: activity_catalogue_select_all_authenticated",
                "linkup.activity_catalogue: activity_catalogue_select_all_anon",
            ],
        );
    }

    #[pg_test]
    fn every_policy_names_its_roles() {
        offenders(
            &format!(
                ", {POLICY} SELECT name FROM policy WHERE 0 = ANY (polroles) OR NOT polpermissive"
            ),
            &[],
        );
    }

    // 0015: what a person writes about themselves decides nothing.
    #[pg_test]
    fn nothing_is_decided_by_user_metadata() {
        offenders(
            &format!(
                ", {POLICY} SELECT name FROM policy WHERE concat(qual, with_check) ~ 'user_metadata'
                 UNION ALL SELECT p.oid::regprocedure::text FROM pg_proc p JOIN module m ON m.oid = p.pronamespace
                 WHERE p.prosrc ~ '[^a-z]user_metadata'"
            ),
            &[],
        );
    }

    #[pg_test]
    fn who_is_asking_costs_a_policy_no_call() {
        Spi::run("SET LOCAL ROLE authenticated").expect("become authenticated");
        let plan = Spi::connect(|client| {
            let rows = client.select(
                "EXPLAIN (VERBOSE, COSTS OFF) SELECT (SELECT auth.uid()), auth.jwt(), auth.role()",
                None,
                &[],
            )?;
            rows.map(|row| Ok(row.get::<String>(1)?.unwrap_or_default()))
                .collect::<Result<Vec<_>, spi::Error>>()
        })
        .expect("a plan")
        .join("\n");
        assert!(plan.contains("request_user()"), "{plan}");
        assert!(!plan.contains("auth."), "{plan}");
    }
}

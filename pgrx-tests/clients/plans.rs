//! Plans of what ordinary clients read, for tables of 20,000 rows. A policy or a view must not go through a table or
//! call a set-returning function once for each row: `IN (SELECT f())` did, and ran for minutes.
//!
//! The planner takes a table's size from its file and from pg_class. So one row in each table and a number in pg_class
//! give the plans of 20,000 rows.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::support::request::{As, be, person, run};
    use pgrx::JsonB;
    use pgrx::prelude::*;
    use serde_json::Value;

    /// One row of plain values in each table of schema `{schema}`, which then counts as 20,000.
    const FILL: &str = "DO $do$
        DECLARE t record; k record; row_of_values text;
        BEGIN
            FOR t IN SELECT c.oid, c.oid::regclass AS name FROM pg_class c
                     WHERE c.relnamespace = '{schema}'::regnamespace AND c.relkind = 'r' LOOP
                EXECUTE format('ALTER TABLE %s DISABLE TRIGGER ALL', t.name);
                FOR k IN SELECT conname FROM pg_constraint WHERE conrelid = t.oid AND contype = 'c' LOOP
                    EXECUTE format('ALTER TABLE %s DROP CONSTRAINT %I', t.name, k.conname);
                END LOOP;
                SELECT string_agg(CASE
                    WHEN y.typtype = 'e' THEN format('(enum_range(NULL::%s))[1]', a.atttypid::regtype)
                    ELSE format('%L::%s', CASE WHEN y.typcategory = 'A' THEN '{}' WHEN y.typcategory IN ('N', 'B') THEN '1'
                        WHEN y.typcategory = 'D' THEN 'now' WHEN y.typcategory = 'T' THEN '1 day' WHEN y.typcategory = 'I' THEN '::1'
                        WHEN y.typname = 'uuid' THEN gen_random_uuid()::text WHEN y.typname IN ('jsonb', 'json') THEN '{}'
                        ELSE 'x' END, format_type(a.atttypid, a.atttypmod)) END, ', ' ORDER BY a.attnum)
                INTO row_of_values FROM pg_attribute a JOIN pg_type y ON y.oid = a.atttypid
                WHERE a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = '';
                BEGIN
                    EXECUTE format('INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE VALUES (%s)', t.name,
                        (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
                         WHERE attrelid = t.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''), row_of_values);
                EXCEPTION WHEN unique_violation THEN NULL;  -- The module has filled the table.
                END;
                UPDATE pg_class SET relpages = pg_relation_size(oid) / 8192, reltuples = 20000 WHERE oid = t.oid;
            END LOOP;
        END $do$";

    /// Lists the reads and changes that app roles may make, with qualified names.
    const STATEMENTS: &str = "SELECT coalesce(array_agg(format(s.form, c.oid::regclass, (
            SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = c.oid AND attnum = 1)) ORDER BY c.relname), '{}')
        FROM pg_class c, (VALUES ('SELECT', 'SELECT * FROM %s'), ('UPDATE', 'UPDATE %s SET %s = DEFAULT'), ('DELETE', 'DELETE FROM %s')) AS s (privilege, form)
        WHERE c.relnamespace = '{schema}'::regnamespace AND c.relkind IN ('r', 'v')
          AND has_table_privilege('authenticated', c.oid, s.privilege) AND (c.relkind = 'r' OR s.privilege = 'SELECT')";

    /// Names of the nodes that run once per row of the whole, although they read many rows.
    fn repeated(node: &Value, plan: &str, inside_subplan: bool, found: &mut Vec<String>) {
        let of = |key: &str| node[key].as_str().unwrap_or_default();
        let is_subplan = of("Parent Relationship") == "SubPlan";
        // A hashed subplan runs once. EXPLAIN says so where it is used.
        let is_hashed = is_subplan && plan.contains(&format!("hashed {})", of("Subplan Name")));
        let inside =
            (inside_subplan || is_subplan) && !is_hashed && of("Parent Relationship") != "InitPlan";
        let reads_many = match of("Node Type") {
            "ProjectSet" | "Function Scan" => true,
            "Seq Scan" => node["Plan Rows"].as_f64().unwrap_or_default() > 100.0,
            _ => false,
        };
        if inside && reads_many {
            found.push(format!("{} {}", of("Node Type"), of("Relation Name")));
        }
        for child in node["Plans"].as_array().into_iter().flatten() {
            repeated(child, plan, inside, found);
        }
    }

    fn plan_of(statement: &str) -> Value {
        let plan = Spi::get_one::<JsonB>(&format!("SELECT pg_temp.plan($sql${statement}$sql$)"));
        plan.expect(statement).expect("a plan").0
    }

    fn repeated_reads(statement: &str) -> Vec<String> {
        let plan = plan_of(statement);
        let mut found = Vec::new();
        repeated(&plan[0]["Plan"], &plan.to_string(), false, &mut found);
        found
    }

    fn explain_function() {
        run("CREATE FUNCTION pg_temp.plan(sql text) RETURNS jsonb LANGUAGE plpgsql AS $$
             DECLARE plan json; BEGIN EXECUTE 'EXPLAIN (FORMAT JSON, VERBOSE) ' || sql INTO plan; RETURN plan; END $$");
    }

    /// Reads of a whole table, which a page must not need.
    fn whole_reads(node: &Value, found: &mut Vec<String>) {
        if node["Node Type"] == "Seq Scan" && node["Plan Rows"].as_f64() > Some(100.0) {
            found.push(node["Relation Name"].to_string());
        }
        for child in node["Plans"].as_array().into_iter().flatten() {
            whole_reads(child, found);
        }
    }

    /// `pages` are first pages, and rows by their key, as people ask for them.
    fn no_row_repeats_a_large_read(module: &str, pages: &[&str]) {
        let schema = format!("plans_of_{module}");
        run(&format!(
            "SELECT community_core.install_module('{module}', '{schema}')"
        ));
        run(&FILL.replace("{schema}", &schema));
        let statements = Spi::get_one::<Vec<String>>(&STATEMENTS.replace("{schema}", &schema))
            .expect("the catalogue")
            .unwrap_or_default();
        assert!(statements.len() > 10, "{statements:?}");
        explain_function();
        let me = person();
        be(As::Person(&me));
        let slow: Vec<_> = statements
            .iter()
            .map(|statement| (statement, repeated_reads(statement)))
            .filter(|(_, found)| !found.is_empty())
            .collect();
        assert!(slow.is_empty(), "once per row: {slow:#?}");
        for page in pages {
            let query = format!("SELECT * FROM {schema}.{page}");
            let mut found = Vec::new();
            whole_reads(&plan_of(&query)[0]["Plan"], &mut found);
            assert_eq!(found, [""; 0], "read as a whole for {query}");
        }
    }

    #[pg_test]
    fn founders_reads_no_table_once_per_row() {
        no_row_repeats_a_large_read(
            "founders",
            &[
                "community_directory WHERE stage = 'seed' AND industry = 'health' ORDER BY display_name LIMIT 20",
                "community_directory ORDER BY display_name LIMIT 20",
                "community_profiles WHERE user_id = (SELECT gen_random_uuid())",
                "social_feed_posts ORDER BY created_at DESC LIMIT 50",
                "social_feed_comments WHERE post_id = (SELECT gen_random_uuid()) ORDER BY created_at DESC LIMIT 50",
                "founder_messages WHERE sender_id = (SELECT gen_random_uuid()) ORDER BY created_at DESC LIMIT 50",
                "founder_connections",
                "cohorts",
            ],
        );
    }

    #[pg_test]
    fn forum_reads_no_table_once_per_row() {
        no_row_repeats_a_large_read(
            "forum",
            &[
                "community_posts ORDER BY created_at DESC LIMIT 50",
                "community_posts WHERE category = 'sales' ORDER BY created_at DESC LIMIT 50",
                "community_post_replies WHERE post_id = (SELECT gen_random_uuid())",
                "resource_ratings WHERE resource_id = (SELECT gen_random_uuid())",
                "user_goal_history",
                "report_cases",
            ],
        );
    }

    #[pg_test]
    fn tenancy_reads_no_table_once_per_row() {
        no_row_repeats_a_large_read(
            "tenancy",
            &[
                "customers ORDER BY created_at DESC LIMIT 50",
                "revenue ORDER BY date DESC LIMIT 50",
                "activities WHERE type = 'login' ORDER BY created_at DESC LIMIT 50",
                "audit_logs ORDER BY created_at DESC LIMIT 50",
                "profiles",
            ],
        );
    }

    #[pg_test]
    fn linkup_reads_no_table_once_per_row() {
        no_row_repeats_a_large_read("linkup", &[]);
    }

    #[pg_test]
    fn spaces_reads_no_table_once_per_row() {
        no_row_repeats_a_large_read("spaces", &[]);
    }

    #[pg_test]
    fn the_pattern_is_found_where_it_is() {
        run("CREATE TABLE many (id int, owner int); INSERT INTO many VALUES (1, 1); ANALYZE many;
             CREATE FUNCTION one_of(given int) RETURNS SETOF int LANGUAGE plpgsql AS 'BEGIN RETURN NEXT given; END'");
        explain_function();
        assert_eq!(
            repeated_reads(
                "SELECT * FROM many WHERE id = (SELECT max(one) FROM one_of(owner) AS one)"
            ),
            ["Function Scan "]
        );
        assert_eq!(
            repeated_reads("SELECT * FROM many WHERE id = ANY (ARRAY(SELECT one_of(1)))"),
            [""; 0]
        );
    }
}

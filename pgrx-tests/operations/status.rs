//! Claims about what a DBA is told.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::modules::founders::{As, be, outcome, run, text};
    use pgrx::prelude::*;

    fn row(check: &str, object: &str) -> String {
        text(&format!(
            "SELECT max(format('%s %s: %s | %s', level, trim_scale(value), detail, hint)) FROM community_core.status()
             WHERE check_name = '{check}' AND object = '{object}'"
        ))
    }

    #[pg_test]
    fn a_healthy_database_has_no_error_and_every_module_is_there() {
        be(As::Owner);
        run("SELECT community_core.install_module('founders', 'healthy')");
        assert_eq!(
            text(
                "SELECT string_agg(check_name || ' ' || object || ': ' || detail, ', ') FROM community_core.status() WHERE level = 'error' AND object LIKE 'healthy%'"
            ),
            ""
        );
        assert_eq!(
            text(
                "SELECT count(*)::text FROM community_state.module WHERE removed_at IS NULL AND schema NOT IN (SELECT object FROM community_core.status() WHERE check_name = 'module')"
            ),
            "0"
        );
        assert!(row("module", "healthy").starts_with("ok 1: founders "));
    }

    #[pg_test]
    fn what_is_ok_needs_nothing_done_and_what_is_not_does() {
        be(As::Owner);
        assert_eq!(
            text(
                "SELECT count(*)::text FROM community_core.status() WHERE (level = 'ok') <> (hint IS NULL) OR level NOT IN ('ok', 'warn', 'error')"
            ),
            "0"
        );
    }

    #[pg_test]
    fn another_version_of_the_extension_is_an_error() {
        be(As::Owner);
        run("UPDATE pg_extension SET extversion = '0.0.1' WHERE extname = 'community_core'");
        assert!(
            row("extension", "community_core").starts_with("error 1: extension 0.0.1, library ")
        );
    }

    #[pg_test]
    fn a_module_of_another_version_is_to_be_migrated() {
        be(As::Owner);
        run("SELECT community_core.install_module('tenancy', 'old_one')");
        run("UPDATE community_state.module SET version = '0.0.1' WHERE schema = 'old_one'");
        let row = row("module", "old_one");
        assert!(
            row.starts_with("warn")
                && row.ends_with("SELECT * FROM community_core.migrate_modules()"),
            "{row}"
        );
    }

    #[pg_test]
    fn rules_that_are_off_or_missing_are_named() {
        be(As::Owner);
        run("SELECT community_core.install_module('tenancy', 'loose')");
        assert!(row("rules", "loose").starts_with("ok 0: "));
        run(
            "ALTER TABLE loose.customers DISABLE TRIGGER customers_set_updated_at;
             ALTER TABLE loose.revenue DISABLE ROW LEVEL SECURITY;
             ALTER TABLE loose.activities DROP COLUMN metadata CASCADE",
        );
        let found = row("rules", "loose");
        for what in [
            "column activities metadata",
            "row security revenue",
            "trigger customers customers_set_updated_at",
        ] {
            assert!(
                found.starts_with("error ") && found.contains(what),
                "{found}"
            );
        }
        run("SELECT community_core.install_module('tenancy', 'loose')");
        assert!(row("rules", "loose").starts_with("ok 0: "));
    }

    #[pg_test]
    fn a_module_whose_schema_was_dropped_is_an_error_and_can_be_removed() {
        be(As::Owner);
        run("SELECT community_core.install_module('tenancy', 'gone'); DROP SCHEMA gone CASCADE");
        assert!(row("module", "gone").starts_with("error 1: schema gone does not exist"));
        run("SELECT community_core.remove_module('gone', true)");
        assert_eq!(row("module", "gone"), "");
    }

    #[pg_test]
    fn a_publication_that_stops_writes_is_named() {
        be(As::Owner);
        run(
            "CREATE TABLE keyless (n int); INSERT INTO keyless VALUES (1);
             CREATE PUBLICATION stopping FOR TABLE keyless",
        );
        assert_eq!(outcome(As::Owner, "UPDATE keyless SET n = 2"), "55000");
        assert!(row("publication", "stopping").starts_with("error 1: UPDATE and DELETE fail on "));
        run("ALTER TABLE keyless REPLICA IDENTITY FULL");
        assert_eq!(row("publication", "stopping"), "");
    }

    #[pg_test]
    fn an_engines_trigger_that_is_off_is_named_on_any_table() {
        be(As::Owner);
        run(
            "CREATE SCHEMA off; CREATE TABLE off.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
             CREATE TABLE off.likes (post_id int REFERENCES off.posts);
             SELECT community_core.create_counter('off.likes', 'post_id', 'off.posts', 'likes');
             ALTER TABLE off.likes DISABLE TRIGGER USER",
        );
        assert!(row("trigger_off", "off.likes").starts_with("error "));
    }

    #[pg_test]
    fn a_queue_tells_its_length_its_age_and_what_was_given_up() {
        be(As::Owner);
        run("SELECT community_core.install_module('linkup', 'waiting')");
        run("INSERT INTO waiting.stripe_events (stripe_event_id, event_type, payload, received_at, processing_error) VALUES
                 ('one', 'customer.subscription.updated', '{}', now() - interval '20 minutes', NULL),
                 ('two', 'customer.subscription.updated', '{}', now() - interval '2 days', 'broken')");
        let queue = || row("queue", "waiting.stripe_events");
        assert!(
            queue().starts_with("error 2: 2 wait, the oldest for 172800 seconds; 1 were given up")
        );
        run("DELETE FROM waiting.stripe_events WHERE stripe_event_id = 'two'");
        assert!(
            queue().starts_with("warn 1: 1 wait, the oldest for 1200 seconds; 0 were given up")
        );
    }

    #[pg_test]
    fn every_queue_that_is_watched_is_there() {
        be(As::Owner);
        // status() skips a table that is locked, as while autovacuum truncates what other tests rolled back.
        run(&text(
            "SELECT 'LOCK ' || string_agg(format('%I.%I', schemaname, tablename), ', ') || ' IN ACCESS SHARE MODE'
             FROM pg_tables WHERE schemaname ~ '^(linkup|spaces|community_state)'",
        ));
        let queues = "SELECT count(*)::text FROM community_core.status() WHERE check_name = 'queue' AND level <> 'error' AND object ~ '^(linkup|spaces)'";
        let installed = "SELECT (2 * count(*) FILTER (WHERE module = 'linkup') + 5 * count(*) FILTER (WHERE module = 'spaces'))::text
                         FROM community_core.modules() WHERE schema IN ('linkup', 'spaces')";
        assert_eq!(text(queues), text(installed));
    }

    #[pg_test]
    fn a_check_that_fails_is_a_row_and_the_others_are_still_there() {
        be(As::Owner);
        run("SELECT community_core.install_module('linkup', 'torn');
             ALTER TABLE torn.stripe_events DROP COLUMN processed_at CASCADE");
        let failed = text(
            "SELECT string_agg(detail, ', ') FROM community_core.status() WHERE check_name = 'queue' AND level = 'error'",
        );
        assert!(
            failed.contains("relation \"torn.waiting_stripe_events\" does not exist"),
            "{failed}"
        );
        assert!(row("queue", "torn.sms_outbound_jobs").starts_with("ok 0: "));
    }

    #[pg_test]
    fn rows_past_their_retention_are_told_and_from_a_week_on_an_error() {
        be(As::Owner);
        run("CREATE SCHEMA late; CREATE TABLE late.notes (id int PRIMARY KEY, made_at timestamptz NOT NULL);
             SELECT community_core.create_retention_policy('late.notes', 'made_at', '1 day', 'delete');
             INSERT INTO late.notes VALUES (1, now() - interval '25 hours')");
        let object = "late.notes delete_made_at";
        assert!(
            row("retention_due", object)
                .starts_with("ok 1: 1 rows should have left, the oldest by 01:00:00")
        );
        run("INSERT INTO late.notes VALUES (2, now() - interval '3 days')");
        assert!(row("retention_due", object).starts_with("warn 2: "));
        run("INSERT INTO late.notes VALUES (3, now() - interval '9 days')");
        assert!(row("retention_due", object).starts_with("error 3: "));
        run(
            "INSERT INTO late.notes SELECT n, now() - n * interval '1 day' FROM generate_series(4, 2000) n",
        );
        let many = row("retention_due", object);
        assert!(
            many.starts_with("error 1000: at least 1000 rows should have left, the oldest by 199"),
            "{many}"
        );
    }

    #[pg_test]
    fn a_sample_has_fewer_parents_where_each_has_many_children() {
        be(As::Owner);
        run("CREATE SCHEMA popular; CREATE TABLE popular.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
             CREATE TABLE popular.likes (post_id int);
             INSERT INTO popular.posts VALUES (1);
             INSERT INTO popular.likes SELECT 1 FROM generate_series(1, 20000);
             SELECT community_core.create_counter('popular.likes', 'post_id', 'popular.posts', 'likes');
             ANALYZE popular.posts, popular.likes");
        let looked_at = |parents: i32| {
            text(&format!(
                "SELECT looked_at::text FROM community_core.counter_drift({parents}) WHERE parent = 'popular.posts'"
            ))
        };
        assert_eq!(looked_at(200), "1");
        assert!((0..10).any(|_| looked_at(1) == "0"));
    }

    #[pg_test]
    fn a_counter_that_drifted_is_told() {
        be(As::Owner);
        run("CREATE SCHEMA drifted; CREATE TABLE drifted.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
             CREATE TABLE drifted.likes (post_id int REFERENCES drifted.posts);
             CREATE INDEX ON drifted.likes (post_id);
             SELECT community_core.create_rollup('drifted.posts', 'likes', 'count(*)', 'drifted.likes', protect => false);
             INSERT INTO drifted.posts SELECT generate_series(1, 20);
             INSERT INTO drifted.likes SELECT 1 + n % 20 FROM generate_series(1, 100) n");
        assert!(
            row("counter_drift", "drifted.posts.likes")
                .starts_with("ok 0: 0 of 20 sampled parents")
        );
        run("UPDATE drifted.posts SET likes = 99 WHERE id IN (3, 4)");
        let found = row("counter_drift", "drifted.posts.likes");
        assert!(found.starts_with("error 2: 2 of 20 sampled parents are wrong | SELECT community_core.recount_counters('drifted.posts')"), "{found}");
    }

    #[pg_test]
    fn a_sample_of_counters_is_a_small_part_of_a_large_table() {
        be(As::Owner);
        run("CREATE SCHEMA large; CREATE TABLE large.posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
             CREATE TABLE large.likes (post_id int REFERENCES large.posts);
             SELECT community_core.create_counter('large.likes', 'post_id', 'large.posts', 'likes');
             INSERT INTO large.posts SELECT generate_series(1, 50000);
             ANALYZE large.posts");
        let looked_at: i64 = text("SELECT max(looked_at)::text FROM community_core.counter_drift(500) WHERE parent = 'large.posts'")
            .parse()
            .expect("a number");
        assert!(looked_at < 10_000, "{looked_at}");
        assert_eq!(
            outcome(As::Owner, "SELECT community_core.counter_drift(0)"),
            "22023"
        );
    }

    #[pg_test]
    fn a_log_that_is_not_protected_is_an_error() {
        be(As::Owner);
        run(
            "CREATE SCHEMA logs; CREATE TABLE logs.clicks (id bigint PRIMARY KEY, page text);
             SELECT community_core.create_audit_log('logs.clicks')",
        );
        assert!(row("audit_protection", "logs.clicks").starts_with("ok 0: 0 entries are sealed"));
        run("DROP TRIGGER audit_append_only ON logs.clicks");
        assert!(
            row("audit_protection", "logs.clicks")
                .starts_with("error 1: trigger audit_append_only on logs.clicks is missing")
        );
    }

    #[pg_test]
    fn the_metrics_are_the_rows_of_status() {
        be(As::Owner);
        // A name that the text format has to escape.
        run("SELECT community_core.install_module('tenancy', 'a\"b')");
        let metrics = text("SELECT community_core.metrics()");
        let rows: usize = text("SELECT count(*)::text FROM community_core.status()")
            .parse()
            .expect("a number");
        let levels = metrics
            .lines()
            .filter(|line| line.starts_with("community_core_level{"));
        assert_eq!(levels.count(), rows);
        assert!(metrics.contains(",check=\"module\",object=\"a\\\"b\"} 0\n"));
        let mut announced = "";
        for line in metrics.lines() {
            match line.strip_prefix("# TYPE ") {
                Some(kind) => announced = kind.strip_suffix(" gauge").expect("a gauge"),
                None if line.starts_with("# HELP ") => {}
                None => {
                    let (name, rest) = line.split_once('{').expect("labels");
                    let (_, value) = rest.rsplit_once("} ").expect("a value");
                    assert_eq!(name, announced, "{line}");
                    assert!(value.parse::<f64>().is_ok(), "{line}");
                }
            }
        }
    }

    #[pg_test]
    fn a_side_table_cannot_be_dropped_alone_and_goes_with_its_table() {
        be(As::Owner);
        run(
            "CREATE TABLE kept (id int); CREATE TABLE kept_side (id int);
             CREATE TRIGGER names_the_side_table BEFORE TRUNCATE ON kept
             EXECUTE FUNCTION community_core.retention_policy('{\"side_tables\": [\"kept_side\"]}')",
        );
        assert!(row("side_table", "public.kept_side").starts_with("warn 1: "));
        run("SELECT community_core.protect_side_tables()");
        assert_eq!(
            text(
                "SELECT concat(side_table, problem) FROM community_core.side_tables() WHERE table_name = 'public.kept'"
            ),
            "public.kept_side"
        );
        assert_eq!(outcome(As::Owner, "DROP TABLE kept_side CASCADE"), "2BP01");
        run("ALTER TABLE kept_side RENAME TO elsewhere");
        assert!(row("side_table", "public.kept_side").starts_with("error 1: "));
        run("DROP TABLE kept");
        assert_eq!(
            text("SELECT (to_regclass('elsewhere') IS NULL)::text"),
            "true"
        );
    }

    #[pg_test]
    fn app_roles_are_told_nothing() {
        for who in [As::Anonymous, As::Service] {
            assert_eq!(outcome(who, "SELECT community_core.status()"), "42501");
            assert_eq!(outcome(who, "SELECT community_core.metrics()"), "42501");
        }
    }

    #[pg_test]
    fn every_job_that_maintenance_names_exists_and_runs() {
        be(As::Owner);
        let mut jobs = Vec::new();
        for module in ["founders", "forum", "spaces", "linkup", "tenancy"] {
            let declared = crate::sql_files::text(&format!("{module}/recurring"), "jobs.sql");
            for rest in declared.unwrap_or_default().split(", '").skip(1) {
                let name = rest.split(['\'', '(']).next().unwrap_or_default();
                jobs.push(format!("{module}.{name}"));
            }
        }
        for job in &jobs {
            let task = text(&format!(
                "SELECT max(task) FROM community_core.maintenance_tasks() AS task WHERE strpos(task, ' {job}(') > 0"
            ));
            assert_ne!(task, "", "{job} is skipped");
            // A job that works in batches returns a row only while work is left.
            let rows = if task.ends_with("has_more") { "0" } else { "1" };
            assert_eq!(outcome(As::Owner, &task), rows, "{task}");
        }
        let meant = text(
            "SELECT string_agg(p.oid::regproc::text, ' ') FROM pg_proc p JOIN community_state.module m ON p.pronamespace = m.schema::regnamespace
             WHERE p.proname LIKE 'expire%' OR obj_description(p.oid, 'pg_proc') ~ 'For a job|`maintain[()]{2}`[[:space:]]calls[[:space:]]it'",
        );
        for job in meant.split(' ') {
            assert!(
                jobs.iter().any(|named| named == job),
                "maintain() lacks {job}"
            );
        }
    }

    #[pg_test]
    fn a_backup_role_that_row_security_would_stop_is_named() {
        be(As::Owner);
        run("CREATE ROLE dumper IN ROLE pg_read_all_data");
        let found = row("backup_role", "dumper");
        assert!(found.starts_with("warn"), "{found}");
        run(found.split_once(" | ").expect("a hint").1);
        assert_eq!(row("backup_role", "dumper"), found);
        let choice = found.split_once("every row: ").expect("a choice").1;
        run(choice.split_once(';').expect("a statement").0);
        assert_eq!(row("backup_role", "dumper"), "");
    }
}

//! Claims about the people in published figures.

#[pgrx::pg_schema]
mod tests {
    use super::super::{
        COMMUNITY, community, discard_benchmark, published, refresh, run, text, text_as_person,
    };
    use pgrx::prelude::*;

    #[pg_test]
    fn the_fifth_consenting_score_appears_after_a_refresh() {
        community(&[50, 60, 70, 80]);
        assert_eq!(published(), "nothing");
        run("SELECT join_in(4, 'seed', 'fintech', 90)");
        assert_eq!(published(), "nothing");
        refresh();
        assert_eq!(published(), "seed 5 70");
    }

    #[pg_test]
    fn the_first_refresh_takes_the_latest_value_and_keeps_odd_dimensions_apart() {
        run(COMMUNITY);
        run(
            r#"SELECT join_in(10 * place::int + n, stage, NULL, 10 * n + place)
               FROM unnest(ARRAY['NULL', '', '{"a",\}', NULL]) WITH ORDINALITY AS odd (stage, place), generate_series(1, 5) AS n;
               INSERT INTO scores SELECT id, 100, time FROM people, unnest(ARRAY[NULL, '-infinity', now() - interval '1 day']) AS time;
               SET LOCAL array_nulls = off"#,
        );
        refresh();
        let averages =
            "SELECT jsonb_object_agg(stage, average) FROM irs_by_stage WHERE stage IS NOT NULL";
        assert_eq!(text(averages), r#"{"": 32, "NULL": 31, "{\"a\",\\}": 33}"#);
    }

    #[pg_test]
    fn a_change_of_another_consent_hides_nothing() {
        community(&[50, 60, 70, 80, 90]);
        run(
            "INSERT INTO consent_preferences VALUES (person(0), 'directory', true);
             UPDATE consent_preferences SET enabled = category = 'benchmarks';
             DELETE FROM consent_preferences WHERE category = 'directory'",
        );
        assert_eq!(published(), "seed 5 70");
        run("UPDATE consent_preferences SET category = 'directory' WHERE user_id = person(0)");
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn medians_tell_43050_from_38150_in_a_range_of_200000() {
        run(COMMUNITY);
        discard_benchmark();
        run("SELECT community_core.create_benchmark('pay',
                 'SELECT id AS subject, overall_score AS value, created_at AS observed_at, stage FROM profiles JOIN scores ON user_id = id',
                 '{stage}', minimum => 0, maximum => 200000);
             SELECT join_in(median + n, median::text, NULL, median + 2000 * n) FROM unnest('{43050, 38150}'::int[]) AS median, generate_series(-5, 5) AS n;
             SELECT community_core.refresh_benchmark('pay')");
        let medians = "SELECT string_agg(stage || ' ' || median, ', ' ORDER BY stage) FROM pay";
        assert_eq!(text(medians), "38150 38000, 43050 44000");
    }

    #[pg_test]
    fn a_value_too_small_for_float8_stops_no_refresh() {
        community(&[50, 60, 70, 80]);
        run("SELECT join_in(4, 'seed', 'fintech', 1e-400)");
        refresh();
        assert_eq!(published(), "seed 5 52");
    }

    #[pg_test]
    fn a_value_that_leaves_a_partitioned_source_is_hidden_at_once() {
        community(&[50, 60, 70, 80, 90]);
        run("CREATE SCHEMA figures_parts;
             CREATE TABLE history (subject uuid, value int, observed_at timestamptz, stage text) PARTITION BY RANGE (observed_at);
             CREATE TABLE figures_parts.part PARTITION OF history DEFAULT");
        for change in [
            "TRUNCATE figures_parts.part",
            "DELETE FROM history WHERE value = 50",
            "UPDATE history SET subject = person(77) WHERE value = 50",
            "INSERT INTO history VALUES (person(0), 50, 'tomorrow', 'growth')",
        ] {
            run(
                r#"INSERT INTO history SELECT *, 'seed' FROM scores UNION ALL VALUES (person(0), 99, timestamptz 'epoch', 'seed');
                   SELECT community_core.create_benchmark('parted', 'TABLE history', '{stage}', watch => '{"history": "subject"}');
                   SELECT community_core.refresh_benchmark('parted')"#,
            );
            assert_eq!(text("SELECT count(*) FROM parted"), "2");
            run(change);
            assert_eq!(text("SELECT count(*) FROM parted"), "0", "{change}");
            run(
                "SELECT community_core.drop_benchmark('parted'), community_core.forget_rules('history'); TRUNCATE history",
            );
        }
    }

    #[pg_test]
    fn one_score_of_83_and_four_without_a_score_publish_nothing() {
        community(&[83]);
        run("SELECT join_in(number, 'seed', 'fintech', NULL) FROM generate_series(1, 4) AS number");
        refresh();
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn five_consent_rows_and_five_scores_of_one_person_are_one_contributor() {
        community(&[50, 60, 70, 80]);
        run("INSERT INTO consent_preferences SELECT person(0), 'benchmarks', true FROM generate_series(1, 4);
             INSERT INTO scores SELECT person(0), 10 * day, now() + day * interval '1 day' FROM generate_series(1, 4) AS day");
        refresh();
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn what_is_shown_is_rounded_and_tells_neither_the_number_of_people_nor_a_persons_own_value() {
        // 61.857…, seven people, and 61 in the middle.
        community(&[40, 50, 60, 61, 70, 72, 80]);
        assert_eq!(published(), "seed 5 62");
    }

    #[pg_test]
    fn people_who_all_or_all_but_one_have_one_unusual_value_are_not_published() {
        community(&[]);
        run(
            "SELECT join_in(number, 'seed', 'fintech', 66), join_in(10 + number, NULL, NULL, number) FROM generate_series(0, 4) AS number",
        );
        refresh();
        assert_eq!(published(), "nothing");
        run("UPDATE scores SET overall_score = 80 WHERE user_id = person(0)");
        refresh();
        assert_eq!(published(), "nothing", "who has 80 would know all others");
        run("SELECT join_in(5, 'seed', 'fintech', 80)");
        refresh();
        assert_eq!(published(), "nothing", "the row would tell the last value");
        run(
            "SELECT join_in(number, 'seed', 'fintech', 10 * number) FROM generate_series(6, 8) AS number",
        );
        refresh();
        assert_eq!(published(), "seed 5 70");
    }

    #[pg_test]
    fn one_or_two_people_who_earn_nearly_everything_are_not_published() {
        run(COMMUNITY);
        let earning = |revenues: &str| {
            run(&format!(
                "CREATE TABLE revenue AS SELECT person(place::int) AS id, amount FROM unnest('{revenues}'::int[]) WITH ORDINALITY AS row (amount, place);
                 CREATE TABLE earners AS SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM revenue;
                 SELECT community_core.create_benchmark('revenues', 'SELECT id AS subject, amount AS value, now() AS observed_at FROM revenue',
                     consent => 'earners');
                 SELECT community_core.refresh_benchmark('revenues')"
            ));
            let shown = text("SELECT (contributors, average, median) FROM revenues");
            run(
                "SELECT community_core.drop_benchmark('revenues'), community_core.forget_rules('revenue'); DROP TABLE revenue, earners CASCADE",
            );
            shown
        };
        assert_eq!(earning("{10,20,30,40,90000}"), "nothing");
        assert_eq!(earning("{10,20,30,50000,90000}"), "nothing");
        assert_eq!(earning("{10000,20000,30000,50000,90000}"), "(5,40000,)");
    }

    #[pg_test]
    fn a_person_without_a_stage_is_in_no_stages_figure() {
        run(COMMUNITY);
        run(
            "SELECT join_in(number, NULL, 'fintech', 10 * number) FROM generate_series(0, 5) AS number",
        );
        refresh();
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn values_that_are_no_numbers_or_out_of_range_are_no_values() {
        community(&[50, 60, 70, 80]);
        for (number, score) in ["'NaN'", "'Infinity'", "101", "-1"].iter().enumerate() {
            run(&format!(
                "SELECT join_in({}, 'seed', 'fintech', {score})",
                number + 10
            ));
        }
        refresh();
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn a_score_without_a_time_counts_only_where_there_is_none_with_one() {
        community(&[50, 60, 70, 80]);
        run("SELECT join_in(4, 'seed', 'fintech', NULL);
             INSERT INTO scores VALUES (person(4), 40, NULL), (person(0), 100, NULL)");
        refresh();
        assert_eq!(published(), "seed 5 60");
    }

    #[pg_test]
    fn of_different_scores_of_one_moment_none_counts() {
        community(&[50, 60, 70, 80]);
        run("SELECT join_in(4, 'seed', 'fintech', NULL);
             INSERT INTO scores VALUES (person(4), 40, '2020-01-02'), (person(4), 90, '2020-01-02'),
                                       (person(4), 20, '2020-01-02'), (person(4), 100, '2020-01-01')");
        refresh();
        assert_eq!(published(), "nothing");
        run("UPDATE scores SET overall_score = 90 WHERE user_id = person(4)");
        refresh();
        assert_eq!(published(), "seed 5 70");
    }

    #[pg_test]
    fn a_refresh_reads_only_the_rows_of_those_who_changed() {
        community(&[50, 60, 70, 80, 90]);
        run("SELECT join_in(number, 'seed', 'fintech', number % 100) FROM generate_series(1000, 3999) AS number;
             CREATE INDEX ON scores (user_id, created_at);
             CREATE INDEX ON consent_preferences (user_id)");
        refresh();
        run(
            "ANALYZE scores, profiles, consent_preferences, irs_by_stage_people, irs_by_stage_blocks",
        );
        let read = || {
            Spi::get_one::<i64>(
                "SELECT sum(seq_tup_read + idx_tup_fetch)::bigint FROM pg_stat_xact_user_tables
                 WHERE relname IN ('scores', 'profiles', 'consent_preferences', 'irs_by_stage_people', 'irs_by_stage_blocks')",
            )
            .expect("a number")
            .expect("a number")
        };
        run(
            "INSERT INTO scores VALUES (person(0), 55, now() + interval '1 h'), (person(2000), 33, now() + interval '1 h')",
        );
        let before = read();
        refresh();
        let rows = read() - before;
        assert!((2..200).contains(&rows), "{rows} rows");
    }

    #[pg_test]
    fn creating_twice_changes_nothing_and_repairs_a_dropped_trigger() {
        community(&[50, 60, 70, 80, 90]);
        let again = COMMUNITY
            .split("SELECT community_core")
            .nth(1)
            .expect("the creation");
        run(&format!("SELECT community_core{again}"));
        assert_eq!(published(), "seed 5 70");
        run("DROP TRIGGER benchmark_irs_by_stage_update ON consent_preferences");
        run("UPDATE consent_preferences SET enabled = false WHERE user_id = person(0)");
        run(&format!("SELECT community_core{again}"));
        assert_eq!(published(), "nothing");
        refresh();
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn dropping_a_benchmark_leaves_nothing_of_it() {
        community(&[50, 60, 70, 80, 90]);
        run("SELECT community_core.drop_benchmark('irs_by_stage')");
        let left = "SELECT (SELECT count(*) FROM pg_class
                     WHERE relname LIKE 'irs\\_by\\_stage%' AND relnamespace = 'figures'::regnamespace)
                  + (SELECT count(*) FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
                     WHERE tgname LIKE 'benchmark\\_irs%' AND c.relnamespace = 'figures'::regnamespace)";
        assert_eq!(text(left), "0");
        run("INSERT INTO scores VALUES (person(1), 3)");
    }

    #[pg_test(
        error = "cannot drop table irs_by_stage_people because table consent_preferences requires it"
    )]
    fn the_tables_of_a_benchmark_cannot_be_dropped_alone() {
        community(&[50, 60, 70, 80, 90]);
        run("DROP TABLE irs_by_stage_people CASCADE");
    }

    #[pg_test]
    fn raising_min_k_hides_what_is_below_it() {
        community(&[50, 60, 70, 80, 90]);
        run("SET LOCAL community_core.min_k = 6");
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn a_full_refresh_finds_what_was_changed_behind_the_triggers() {
        community(&[50, 60, 70, 80, 90]);
        run("ALTER TABLE consent_preferences DISABLE TRIGGER USER;
             UPDATE consent_preferences SET enabled = false WHERE user_id = person(0);
             ALTER TABLE consent_preferences ENABLE TRIGGER USER");
        refresh();
        assert_eq!(published(), "seed 5 70");
        run("SELECT community_core.refresh_benchmark('irs_by_stage', full => true)");
        assert_eq!(published(), "nothing");
    }

    #[pg_test]
    fn without_watch_every_refresh_reads_everything() {
        community(&[50, 60, 70, 80]);
        discard_benchmark();
        run("SELECT community_core.create_benchmark('unwatched',
                'SELECT user_id AS subject, overall_score AS value, created_at AS observed_at FROM scores',
                consent => 'consent_preferences', minimum => 0, maximum => 100);
             SELECT community_core.refresh_benchmark('unwatched');
             SELECT join_in(9, 'seed', 'fintech', 90);
             SELECT community_core.refresh_benchmark('unwatched')");
        assert_eq!(
            text("SELECT (average, contributors) FROM unwatched"),
            "(70,5)"
        );
    }

    #[pg_test]
    fn a_position_follows_from_the_published_figures_and_the_own_value() {
        community(&(0..40).map(|number| 2 * number).collect::<Vec<i32>>());
        let position = |person: i32| {
            text_as_person(
                person,
                "SELECT string_agg(position || ' of ' || coalesce(dimensions ->> 'stage', 'all'), ', ')
                 FROM community_core.benchmark_position('irs_by_stage')",
            )
        };
        assert_eq!(position(39), "top quarter of seed, top quarter of all");
        assert_eq!(position(25), "upper half of seed, upper half of all");
        assert_eq!(position(15), "lower half of seed, lower half of all");
        assert_eq!(position(0), "bottom quarter of seed, bottom quarter of all");
        assert_eq!(position(99), "nothing");
        // The own stage has no figure.
        run("SELECT join_in(40, 'idea', 'health', 99)");
        refresh();
        assert_eq!(position(40), "top quarter of all");
        run("UPDATE consent_preferences SET enabled = false WHERE user_id = person(39)");
        assert_eq!(position(39), "nothing", "withdrawn");
        run("DELETE FROM scores WHERE user_id = person(0)");
        assert_eq!(position(0), "nothing", "no score");
        refresh();
        assert_eq!(position(0), "nothing", "no score");
    }
}

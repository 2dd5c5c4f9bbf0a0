//! How people enter and leave the figures: in blocks that never change.

#[pgrx::pg_schema]
mod tests {
    use super::super::{
        COMMUNITY, community, community_in_two_dimensions, pass, published, refresh, run, text,
    };
    use pgrx::prelude::*;

    /// Every way in which a person, number 2, takes a value or the consent to it away.
    const WITHDRAWALS: [&str; 12] = [
        "UPDATE consent_preferences SET enabled = false WHERE user_id = person(2)",
        "UPDATE consent_preferences SET enabled = NULL WHERE user_id = person(2)",
        "UPDATE consent_preferences SET category = 'other' WHERE user_id = person(2)",
        "UPDATE consent_preferences SET user_id = NULL WHERE user_id = person(2)",
        "DELETE FROM consent_preferences WHERE user_id = person(2)",
        "DELETE FROM people WHERE id = person(2)",
        "DELETE FROM profiles WHERE id = person(2)",
        "DELETE FROM scores WHERE user_id = person(2)",
        "UPDATE scores SET overall_score = NULL WHERE user_id = person(2)",
        "UPDATE profiles SET stage = 'growth' WHERE id = person(2)",
        "MERGE INTO scores USING people ON user_id = id AND id = person(2) WHEN MATCHED THEN DELETE",
        "WITH gone AS (DELETE FROM people WHERE id = person(2) RETURNING id) SELECT count(*) FROM gone",
    ];

    #[pg_test]
    fn whoever_withdraws_takes_the_block_along_in_the_same_transaction_and_the_others_stay() {
        for withdrawal in WITHDRAWALS {
            community(&[50, 60, 70, 80, 90, 40, 30, 20, 10, 0]);
            assert_eq!(published(), "seed 10 45");
            run(withdrawal);
            let people = "SELECT contributors FROM irs_by_stage WHERE stage = 'seed'";
            assert_eq!(text(people), "5", "{withdrawal}");
            let hidden = "SELECT person(2) = ANY (members) FROM irs_by_stage_blocks
                          WHERE NOT EXISTS (SELECT FROM irs_by_stage_withdrawn WHERE subject = ANY (members))";
            assert_eq!(text(hidden), "false", "{withdrawal}");
            refresh();
            assert_eq!(text(people), "5", "{withdrawal}, after a refresh");
            run("DROP SCHEMA figures CASCADE");
        }
    }

    #[pg_test]
    fn whoever_truncates_a_table_of_the_source_hides_everybody() {
        for table in [
            "consent_preferences",
            "scores",
            "profiles",
            "people CASCADE",
        ] {
            community(&[50, 60, 70, 80, 90]);
            run(&format!("TRUNCATE {table}"));
            assert_eq!(published(), "nothing", "{table}");
            refresh();
            assert_eq!(published(), "nothing", "{table}, after a refresh");
            run("DROP SCHEMA figures CASCADE");
        }
    }

    #[pg_test]
    fn a_changed_row_that_has_nothing_to_do_with_the_figures_hides_nothing() {
        community(&[50, 60, 70, 80, 90]);
        run("UPDATE profiles SET industry = 'health';
             INSERT INTO scores VALUES (person(0), 3, '2001-01-01');
             DELETE FROM scores WHERE created_at = '2001-01-01';
             UPDATE consent_preferences SET category = 'benchmarks';
             INSERT INTO consent_preferences VALUES (person(0), 'other', true);
             DELETE FROM consent_preferences WHERE category = 'other'");
        assert_eq!(published(), "seed 5 70");
    }

    #[pg_test]
    fn consent_that_goes_and_comes_back_retires_the_block() {
        community(&[50, 60, 70, 80, 90]);
        run(
            "UPDATE consent_preferences SET enabled = false WHERE user_id = person(2);
             UPDATE consent_preferences SET enabled = true WHERE user_id = person(2)",
        );
        assert_eq!(published(), "nothing");
        refresh();
        assert_eq!(published(), "nothing");
        pass("irs_by_stage", 30);
        refresh();
        assert_eq!(published(), "seed 5 70");
    }

    #[pg_test]
    fn people_enter_five_at_a_time() {
        community(&[40, 50, 60, 70, 80]);
        let before = published();
        run(
            "SELECT join_in(number, 'seed', 'fintech', 90 + number) FROM generate_series(5, 8) AS number",
        );
        refresh();
        assert_eq!(published(), before);
        run("SELECT join_in(9, 'seed', 'fintech', 100)");
        refresh();
        assert_eq!(
            text("SELECT contributors FROM irs_by_stage WHERE stage = 'seed'"),
            "10"
        );
    }

    #[pg_test]
    fn the_others_of_a_retired_block_come_back_after_thirty_days() {
        community(&[40, 50, 60, 70, 80, 90]);
        run("UPDATE consent_preferences SET enabled = false WHERE user_id = person(5)");
        refresh();
        assert_eq!(published(), "nothing", "six less five is one");
        pass("irs_by_stage", 29);
        refresh();
        assert_eq!(published(), "nothing", "they rest");
        pass("irs_by_stage", 1);
        refresh();
        assert_eq!(published(), "seed 5 60");
    }

    #[pg_test]
    fn whoever_leaves_and_joins_again_rests_as_long_as_who_stays() {
        community(&[40, 50, 60, 70, 80, 90]);
        run("DELETE FROM people WHERE id = person(5)");
        refresh();
        run("SELECT join_in(5, 'seed', 'fintech', 90);
             SELECT join_in(number, 'seed', 'fintech', number) FROM generate_series(10, 13) AS number");
        refresh();
        assert_eq!(published(), "nothing", "four have rested");
        assert_eq!(text("SELECT count(*) FROM irs_by_stage_memory"), "1");
        pass("irs_by_stage", 30);
        refresh();
        assert_eq!(
            text("SELECT contributors FROM irs_by_stage WHERE stage = 'seed'"),
            "10"
        );
        run("UPDATE scores SET overall_score = overall_score");
        refresh();
        assert_eq!(text("SELECT count(*) FROM irs_by_stage_memory"), "0");
    }

    #[pg_test]
    fn new_values_are_published_when_five_members_have_one() {
        community(&[50, 60, 70, 80, 90, 100]);
        let change = |people: &str, by: i32| {
            run(&format!(
                "UPDATE scores SET overall_score = overall_score + {by} WHERE user_id {people}"
            ));
            refresh();
            text("SELECT average FROM irs_by_stage WHERE stage = 'seed'")
        };
        assert_eq!(change("<= person(3)", -50), "75", "four");
        assert_eq!(change("= person(4)", -50), "33", "five");
        assert_eq!(change("<= person(4)", 50), "33", "back to published values");
        pass("irs_by_stage", 30);
        run("SELECT community_core.refresh_benchmark('irs_by_stage', full => true)");
        assert_eq!(change("= person(0)", 0), "75", "published long ago");
    }

    #[pg_test]
    fn too_few_people_of_one_stage_and_industry_are_published_by_stage_or_by_industry() {
        community_in_two_dimensions(5);
        run(
            "SELECT join_in(number, 'seed', (ARRAY['fintech','health'])[1 + number % 2], 10 * number) FROM generate_series(1, 6) AS number;
             SELECT community_core.refresh_benchmark('irs')",
        );
        assert_eq!(
            text(
                "SELECT string_agg(concat_ws(' ', coalesce(stage, '*'), coalesce(industry, '*'), contributors), '; ') FROM irs"
            ),
            "seed * 6; * * 6"
        );
    }

    #[pg_test]
    fn dimensions_may_be_missing_or_long_or_of_any_type() {
        run(COMMUNITY);
        run("CREATE TABLE visits AS SELECT person(n) AS id, 10 + n AS value, now() AS at, date '2026-01-01' + n / 10 AS day,
                 CASE WHEN n < 10 THEN repeat('x', 5000) END AS place, n < 20 AS early FROM generate_series(0, 29) AS n;
             CREATE TABLE consents AS SELECT id AS user_id, 'benchmarks' AS category, true AS enabled FROM visits;
             SELECT community_core.create_benchmark('visits_by_day', 'SELECT id AS subject, value, at AS observed_at, day, place, early FROM visits',
                 dimensions => '{day,place,early}', consent => 'consents');
             SELECT community_core.refresh_benchmark('visits_by_day')");
        assert_eq!(
            text(
                "SELECT string_agg(contributors::text, ' ' ORDER BY day) FROM visits_by_day WHERE day >= '2026-01-01' AND early IS NULL"
            ),
            "10 10 10"
        );
        assert_eq!(
            text("SELECT contributors FROM visits_by_day WHERE early AND day IS NULL"),
            "20"
        );
    }
}

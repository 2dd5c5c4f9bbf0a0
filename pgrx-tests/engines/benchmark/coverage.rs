//! Claims about the reasons that a page can give for a missing figure.

#[pgrx::pg_schema]
mod tests {
    use super::super::{community, refresh, run, text};
    use pgrx::prelude::*;

    fn coverage() -> String {
        text(
            "SELECT string_agg(concat_ws(' ', coalesce(dimensions ->> 'stage', 'all') || ':', reason,
                                         back_on - current_date, people, published), '; ' ORDER BY dimensions DESC)
             FROM community_core.benchmark_coverage('irs_by_stage')",
        )
    }

    #[pg_test]
    fn a_missing_figure_has_a_reason_and_perhaps_a_day() {
        community(&[50, 60, 70, 80]);
        assert_eq!(
            coverage(),
            "seed: too few people 4 0; all: too few people 4 0"
        );
        run("SELECT join_in(4, 'seed', 'fintech', 90), join_in(5, 'idea', 'fintech', 90)");
        refresh();
        assert_eq!(coverage(), "seed: 5 5; idea: too few people 1 0; all: 6 5");
        run("SELECT join_in(6, 'seed', 'fintech', 40);
             UPDATE consent_preferences SET enabled = false WHERE user_id = person(0)");
        assert_eq!(
            text("SELECT count(*) FROM irs_by_stage"),
            "0",
            "before the refresh"
        );
        refresh();
        // Four rest and one waits.
        assert_eq!(
            coverage(),
            "seed: people rest 30 5 0; idea: too few people 1 0; all: people rest 30 6 0"
        );
    }

    #[pg_test]
    fn readers_learn_nothing_of_groups_with_fewer_than_k_people_and_no_numbers() {
        community(&[50, 60, 70, 80, 90]);
        run("SELECT join_in(5, 'idea', 'fintech', 90);
             DO $$ BEGIN CREATE ROLE benchmark_reader; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
             GRANT USAGE ON SCHEMA figures, community_core TO benchmark_reader;
             GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO benchmark_reader;
             GRANT SELECT ON irs_by_stage TO benchmark_reader");
        refresh();
        run("SET LOCAL ROLE benchmark_reader");
        assert_eq!(coverage(), "seed:; all:");
        run("RESET ROLE; UPDATE consent_preferences SET enabled = false WHERE user_id = person(0)");
        refresh();
        run("SELECT join_in(6, 'seed', 'fintech', 40)");
        refresh();
        run("SET LOCAL ROLE benchmark_reader");
        assert_eq!(coverage(), "seed: people rest 30; all: people rest 30");
    }
}

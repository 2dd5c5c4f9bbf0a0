//! How much of a community is visible over the years.

#[pgrx::pg_schema]
mod tests {
    use super::super::{community_in_two_dimensions, pass, run, text};
    use pgrx::prelude::*;

    /// Three days: 0.3 % of the people leave and others come, 0.3 % move to another stage.
    const THREE_DAYS: &str = "
        WITH gone AS (DELETE FROM people WHERE random() < 0.003 RETURNING id)
        SELECT arrive() FROM gone;
        UPDATE profiles SET stage = 'stage ' || floor(random() * 4) WHERE random() < 0.003;
        INSERT INTO scores SELECT id, floor(random() * 101), clock_timestamp() FROM people WHERE random() < 0.03";

    /// Percent of the four stages and of the five industries that are visible, and of their people who are in the
    /// figures, on average over three years.
    fn three_years(people: i32) -> [f64; 4] {
        community_in_two_dimensions(5);
        run(&format!(
            "SELECT setseed(0.2);
             CREATE SEQUENCE numbers;
             CREATE FUNCTION arrive() RETURNS void LANGUAGE sql AS $$
                 SELECT join_in(nextval('numbers')::int, 'stage ' || floor(random() * 4), 'industry ' || floor(random() * 5),
                                floor(random() * 101)::int) $$;
             SELECT arrive() FROM generate_series(1, {people});
             CREATE TABLE seen (stages int, industries int, of_stages int, of_industries int)"
        ));
        for _ in 0..365 {
            run(THREE_DAYS);
            run("SELECT community_core.refresh_benchmark('irs');
                 INSERT INTO seen SELECT count(stage), count(industry), sum(contributors) FILTER (WHERE stage <> ''),
                                         sum(contributors) FILTER (WHERE industry <> '')
                 FROM irs WHERE num_nonnulls(stage, industry) = 1");
            pass("irs", 3);
        }
        let share = |of: &str, whole: i32| {
            let percent = text(&format!("SELECT 100 * avg({of}) / {whole} FROM seen"));
            percent.parse().expect("a number")
        };
        [
            share("stages", 4),
            share("industries", 5),
            share("of_stages", people),
            share("of_industries", people),
        ]
    }

    #[pg_test]
    fn nearly_every_bar_of_a_hundred_founders_is_visible_over_three_years() {
        let [stages, industries, ..] = three_years(100);
        assert!(
            stages >= 95.0 && industries >= 95.0,
            "{stages} and {industries} %"
        );
    }

    #[pg_test]
    fn the_figures_of_two_hundred_founders_are_about_most_of_them_over_three_years() {
        let shares = three_years(200);
        assert!(shares[0] >= 95.0 && shares[1] >= 95.0, "{shares:?} %");
        assert!(shares[2] >= 60.0 && shares[3] >= 60.0, "{shares:?} %");
    }
}

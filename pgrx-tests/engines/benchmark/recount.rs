//! Refreshes that take up what changed, beside a recount of the community's own tables.

#[pgrx::pg_schema]
mod tests {
    use super::super::{community_in_two_dimensions, pass, run, text};
    use pgrx::prelude::*;

    /// Of everybody who consents, the value that counts, from the tables that people write.
    const PRESENT: &str = "CREATE VIEW present AS
        SELECT id, ARRAY[stage, industry] AS dimensions, latest.score
        FROM profiles CROSS JOIN LATERAL (
            SELECT overall_score AS score FROM scores
            WHERE user_id = profiles.id AND overall_score BETWEEN 0 AND 100
            ORDER BY created_at DESC NULLS LAST, overall_score DESC LIMIT 1) AS latest
        WHERE (SELECT bool_and(enabled) FROM consent_preferences
               WHERE user_id = profiles.id AND category = 'benchmarks')";

    /// Many ways in which people come, go, change their minds and their values.
    const CHANGES: &str = "
        SELECT join_in(person, (ARRAY['idea','seed','growth',NULL])[1 + floor(random() * 4)::int],
                       (ARRAY['fintech','health',NULL])[1 + floor(random() * 3)::int], floor(random() * 110)::int)
        FROM generate_series(100 * ROUND, 100 * ROUND + 29) AS person;
        UPDATE consent_preferences SET enabled = NOT enabled WHERE random() < 0.08;
        UPDATE consent_preferences SET category = 'other' WHERE random() < 0.02;
        UPDATE consent_preferences SET category = 'benchmarks' WHERE random() < 0.1;
        INSERT INTO consent_preferences SELECT id, 'benchmarks', true FROM people WHERE random() < 0.02;
        INSERT INTO scores SELECT id, floor(random() * 100)::int, clock_timestamp() FROM people WHERE random() < 0.1;
        INSERT INTO scores SELECT id, floor(random() * 100)::int, NULL FROM people WHERE random() < 0.02;
        UPDATE scores SET overall_score = floor(random() * 100)::int WHERE random() < 0.02;
        DELETE FROM scores WHERE random() < 0.02;
        UPDATE profiles SET industry = (ARRAY['fintech','health',NULL])[1 + floor(random() * 3)::int] WHERE random() < 0.05;
        UPDATE profiles SET stage = NULL WHERE random() < 0.01;
        DELETE FROM people WHERE random() < 0.02";

    /// Each counts what is wrong.
    const CHECKS: [(&str, &str); 5] = [
        (
            "people",
            "SELECT count(*) FROM present FULL JOIN irs_people AS person ON id = subject
             WHERE (id, present.dimensions, score) IS DISTINCT FROM (subject, person.dimensions, value::numeric)",
        ),
        (
            "numbers of people",
            "SELECT count(*) FROM (SELECT dimensions, count(*) AS people FROM present GROUP BY 1) AS recount
             FULL JOIN (SELECT dimensions, people FROM irs_groups WHERE people > 0) AS kept USING (dimensions)
             WHERE recount.people IS DISTINCT FROM kept.people",
        ),
        (
            "members who are gone or moved",
            "SELECT count(*) FROM irs_blocks CROSS JOIN unnest(members) AS member LEFT JOIN present ON id = member
             WHERE id IS NULL OR label[1] <> dimensions[1] OR label[2] <> dimensions[2]
                OR num_nulls(VARIADIC dimensions) > num_nulls(VARIADIC label)",
        ),
        (
            "blocks of fewer than five or with a member of another",
            "SELECT count(*) FROM irs_blocks AS block
             WHERE cardinality(members) < 5 OR EXISTS (
                 SELECT FROM irs_blocks AS other WHERE other.block <> block.block AND other.members && block.members)",
        ),
        (
            "published figures",
            "SELECT count(*) FROM (
                 SELECT stage, industry, round(sum(total) / sum(cardinality(members))) AS average
                 FROM irs_blocks CROSS JOIN LATERAL (
                     SELECT DISTINCT stage, industry FROM unnest(ARRAY[label[1], NULL]) AS stage, unnest(ARRAY[label[2], NULL]) AS industry
                 ) AS shown GROUP BY stage, industry) AS recount
             WHERE NOT EXISTS (SELECT FROM irs WHERE (irs.stage, irs.industry, irs.average) IS NOT DISTINCT FROM (recount.stage, recount.industry, recount.average))",
        ),
    ];

    #[pg_test]
    fn a_refresh_of_what_changed_equals_a_recount() {
        community_in_two_dimensions(5);
        run(PRESENT);
        run("SELECT setseed(0.6)");
        for round in 0..14 {
            run(&CHANGES.replace("ROUND", &round.to_string()));
            match round {
                5 => run("CREATE TEMP TABLE aside AS TABLE scores; TRUNCATE scores"),
                6 => {
                    run("INSERT INTO scores SELECT aside.* FROM aside JOIN people ON id = user_id")
                }
                8 => run("TRUNCATE consent_preferences"),
                9 => run(
                    "INSERT INTO consent_preferences SELECT id, 'benchmarks', random() < 0.8 FROM people",
                ),
                _ => {}
            }
            run("SELECT community_core.refresh_benchmark('irs')");
            for (what, check) in CHECKS {
                assert_eq!(text(check), "0", "{what}, round {round}");
            }
            pass("irs", 10);
        }
        assert_eq!(text("SELECT count(*) > 8 FROM irs"), "true");
    }
}

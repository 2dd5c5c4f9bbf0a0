//! No combination of the figures of 30 days describes fewer than k people.

#[pgrx::pg_schema]
mod tests {
    use super::super::algebra::{Sum, isolated};
    use super::super::{community_in_two_dimensions, pass, run};
    use pgrx::prelude::*;
    use std::collections::BTreeSet;

    /// Something that happens in a community of two stages and two industries.
    const EVENTS: &str = "
        CREATE SEQUENCE numbers;
        CREATE FUNCTION somebody() RETURNS uuid LANGUAGE sql AS 'SELECT id FROM people ORDER BY random() LIMIT 1';
        CREATE FUNCTION happen() RETURNS void LANGUAGE plpgsql AS $$
        DECLARE event integer := floor(random() * 20); one uuid := somebody();
        BEGIN
            CASE
            WHEN event < 11 THEN
                PERFORM join_in(nextval('numbers')::integer, (ARRAY['idea','seed'])[1 + floor(random() * 2)::int],
                                (ARRAY['fintech','health'])[1 + floor(random() * 2)::int], floor(random() * 101)::int);
            WHEN event < 13 THEN UPDATE consent_preferences SET enabled = false WHERE user_id = one;
            WHEN event < 14 THEN UPDATE consent_preferences SET enabled = true;
            WHEN event < 16 THEN DELETE FROM people WHERE id = one;
            WHEN event < 17 THEN UPDATE profiles SET stage = CASE stage WHEN 'idea' THEN 'seed' ELSE 'idea' END WHERE id = one;
            WHEN event < 18 THEN UPDATE profiles SET industry = CASE industry WHEN 'health' THEN 'fintech' ELSE 'health' END WHERE id = one;
            ELSE UPDATE scores SET overall_score = floor(random() * 101) WHERE random() < 0.6;
            END CASE;
        END $$";

    /// The people behind each row of the view, with the value that their block publishes. The view's own number of
    /// people tells that nobody is forgotten.
    const READABLE: &str = "
        SELECT array_agg(subject::text), array_agg(released::text), count(*) = min(contributors)
        FROM irs JOIN irs_blocks AS block ON (stage IS NULL OR stage = label[1]) AND (industry IS NULL OR industry = label[2])
        JOIN irs_people USING (block)
        WHERE NOT EXISTS (SELECT FROM irs_withdrawn AS withdrawn WHERE withdrawn.subject = ANY (members))
        GROUP BY stage, industry";

    fn readable() -> BTreeSet<Sum> {
        Spi::connect(|client| {
            let rows = client
                .select(READABLE, None, &[])
                .expect("the view can be read");
            rows.map(|row| {
                assert_eq!(row.get(3), Ok(Some(true)));
                let people: Vec<String> = row.get(1).expect("people").expect("people");
                let values: Vec<String> = row.get(2).expect("values").expect("values");
                people.into_iter().zip(values).collect()
            })
            .collect()
        })
    }

    /// Plays histories of 130 days with a refresh every five. Before each refresh `cheat` changes what the benchmark
    /// remembers. Returns in how many histories fewer than three people can be isolated, with their values and even if
    /// nobody's value changes, and how many figures were read.
    fn lost(histories: i32, cheat: &str) -> (usize, usize, usize) {
        run("SET LOCAL community_core.min_k = 3");
        community_in_two_dimensions(3);
        run(EVENTS);
        run("SELECT setseed(0.4)");
        let (mut with_values, mut without, mut figures) = (0, 0, 0);
        for _ in 0..histories {
            run("DELETE FROM people; SELECT community_core.refresh_benchmark('irs')");
            pass("irs", 60);
            let mut days: Vec<BTreeSet<Sum>> = Vec::new();
            for _ in 0..26 {
                run("SELECT happen()");
                let mut day = readable();
                run(cheat);
                run("SELECT community_core.refresh_benchmark('irs')");
                day.extend(readable());
                figures += day.len();
                days.push(day);
                pass("irs", 5);
            }
            // Releases of six days in a row were all readable within 30 days.
            let windows: Vec<BTreeSet<Sum>> = days
                .windows(6)
                .map(|days| days.iter().flatten().cloned().collect())
                .collect();
            let people_alone = |sums: &BTreeSet<Sum>| -> BTreeSet<Sum> {
                let people = |sum: &Sum| {
                    sum.iter()
                        .map(|(person, _)| (person.clone(), String::new()))
                        .collect()
                };
                sums.iter().map(people).collect()
            };
            with_values += usize::from(windows.iter().any(|sums| isolated(sums).is_some()));
            without += usize::from(
                windows
                    .iter()
                    .any(|sums| isolated(&people_alone(sums)).is_some()),
            );
        }
        (with_values, without, figures)
    }

    #[pg_test]
    fn nobody_is_isolated_by_whoever_combines_everything_that_was_readable_within_thirty_days() {
        let is_long =
            Spi::get_one("SELECT current_setting('test.long')::boolean") == Ok(Some(true));
        let (histories, least) = if is_long { (30, 1000) } else { (6, 150) };
        let (with_values, without, figures) = lost(histories, "");
        assert_eq!((with_values, without), (0, 0));
        assert!(figures > least, "{figures} figures");
    }

    #[pg_test]
    fn people_are_isolated_if_nobody_rests() {
        let (_, without, _) = lost(
            5,
            "UPDATE irs_people SET rests_until = '-infinity'; DELETE FROM irs_memory",
        );
        assert!(without > 0);
    }

    #[pg_test]
    fn two_people_who_enter_a_block_with_three_who_rest_are_isolated() {
        run("SET LOCAL community_core.min_k = 3");
        community_in_two_dimensions(3);
        let refresh = "SELECT community_core.refresh_benchmark('irs')";
        run(
            "SELECT join_in(number, 'seed', 'health', 10 * number) FROM generate_series(1, 3) AS number",
        );
        run(refresh);
        let mut sums = readable();
        run("UPDATE consent_preferences SET enabled = false WHERE user_id = person(1)");
        run(refresh);
        run("UPDATE consent_preferences SET enabled = true;
             SELECT join_in(number, 'seed', 'health', 10 * number) FROM generate_series(4, 5) AS number");
        run(refresh);
        assert_eq!(readable().len(), 0, "two are too few, and three rest");
        run("UPDATE irs_people SET rests_until = '-infinity'; DELETE FROM irs_memory");
        run(refresh);
        sums.extend(readable());
        assert!(isolated(&sums).is_some());
    }
}

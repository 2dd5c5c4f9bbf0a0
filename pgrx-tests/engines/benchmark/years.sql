-- Simulates three years of a community. Every three days, 0.3 % of the people leave and others come, and 0.3 % move to
-- another stage. Each round commits, so that the old versions of rows can go. The short form ends after one year.
BEGIN;
\ir by_stage.sql
COMMIT;
SET search_path = figures;
SELECT community_core.drop_benchmark('irs_by_stage'), community_core.forget_rules('scores');
SELECT community_core.create_benchmark('irs',
    'SELECT p.id AS subject, s.overall_score AS value, s.created_at AS observed_at, p.stage, p.industry
     FROM profiles p JOIN scores s ON s.user_id = p.id',
    dimensions => '{stage,industry}', consent => 'consent_preferences', k => 5, band => 1,
    watch => '{"profiles": "id", "scores": "user_id"}', minimum => 0, maximum => 100);
SELECT test.show_rough_rows('irs');
CREATE SEQUENCE numbers;
CREATE FUNCTION arrive() RETURNS void LANGUAGE sql AS $$
    SELECT join_in(nextval('numbers')::int, 'stage ' || floor(random() * 4), 'industry ' || floor(random() * 5),
                   floor(random() * 101)::int)
$$;
-- For each round: the visible stages and industries, and the people in their figures.
CREATE TABLE seen (stages int, industries int, of_stages int, of_industries int);

CREATE PROCEDURE three_years(size integer) LANGUAGE plpgsql AS $$
DECLARE
    round_length CONSTANT interval := '3 days';
    leavers integer;
BEGIN
    PERFORM setseed(0.2);
    PERFORM arrive() FROM generate_series(1, size);
    FOR round IN 1 .. test.short_or_long(120, 365) LOOP
        DELETE FROM people WHERE random() < 0.003;
        GET DIAGNOSTICS leavers = ROW_COUNT;
        PERFORM arrive() FROM generate_series(1, leavers);
        UPDATE profiles SET stage = 'stage ' || floor(random() * 4) WHERE random() < 0.003;
        INSERT INTO scores SELECT id, floor(random() * 101), clock_timestamp() FROM people WHERE random() < 0.03;
        PERFORM community_core.refresh_benchmark('irs');
        INSERT INTO seen SELECT count(stage), count(industry), sum(contributors) FILTER (WHERE stage <> ''),
                                sum(contributors) FILTER (WHERE industry <> '')
        FROM irs WHERE num_nonnulls(stage, industry) = 1;
        UPDATE irs_people SET rests_until = rests_until - round_length;
        UPDATE irs_memory SET rests_until = rests_until - round_length;
        UPDATE irs_blocks SET released_at = released_at - round_length;
        UPDATE irs_groups SET renewed_at = renewed_at - round_length, reviewed_at = reviewed_at - round_length;
        UPDATE irs_benchmark SET refreshed_at = refreshed_at - round_length;
        COMMIT;
    END LOOP;
END $$;

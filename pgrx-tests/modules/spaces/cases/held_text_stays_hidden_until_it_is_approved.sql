-- modules: spaces
-- slow
-- Each held post gets random steps. The model knows whether it is approved, and which sanctions hold.
\ir ../staff_site.sql
INSERT INTO automod_rules (space_id, rule_type, config) VALUES (test.id(10), 'first_post', '{"count": 1000}');
-- Moves the end of a post's timed sanctions into the past, without the triggers that maintain() would fire.
CREATE FUNCTION test.pass_time(post uuid) RETURNS void LANGUAGE sql SET session_replication_role = replica AS $$
    UPDATE sanctions SET created_at = now() - interval '2 days', expires_at = now() - interval '1 day' WHERE target_id = post AND expires_at IS NOT NULL;
    UPDATE posts SET hidden_until = now() - interval '1 day' WHERE id = post AND hidden_until IS NOT NULL;
$$;
SELECT setseed(0.31);
DO $$
DECLARE
    steps CONSTANT text[] := '{quarantine, removal, time, time, maintain, upheld, dismissed, delete and restore}';
    endings text[] := '{}';
BEGIN
    FOR n IN 101 .. 124 LOOP
        DECLARE
            post     CONSTANT uuid := test.id(n);
            decision text;
            is_timed boolean := false;
            history  text := '';
            step     text;
        BEGIN
            PERFORM test.be(3);
            INSERT INTO posts (id, space_id, title) VALUES (post, test.id(10), 'Pills');
            FOR turn IN 1 .. 7 LOOP
                step := CASE turn WHEN 1 THEN steps[1 + n % 2] ELSE steps[1 + floor(cardinality(steps) * random())] END;
                history := history || ' ' || step;
                PERFORM test.be(1);
                IF step IN ('quarantine', 'removal') THEN
                    PERFORM sanction_content('post', post, step, 'Check', now() + '1 day');
                    is_timed := true;
                ELSIF step IN ('upheld', 'dismissed') AND decision IS NULL THEN
                    PERFORM resolve_report(report_id, step) FROM report_cases WHERE target_id = post;
                    decision := step;
                ELSIF step = 'delete and restore' THEN
                    PERFORM test.be(3), delete_post(post), restore_content('post', post);
                ELSIF step = 'time' THEN
                    PERFORM test.be('none'), test.pass_time(post);
                    is_timed := false;
                ELSIF step = 'maintain' THEN
                    PERFORM test.be('none');
                    PERFORM expire_sanctions();
                END IF;
                PERFORM test.be('anon');
                PERFORM test.equal(may_read_post(post), decision IS NOT DISTINCT FROM 'dismissed' AND NOT is_timed, 'readable after' || history);
            END LOOP;
            endings := endings || concat_ws(' ', decision, is_timed);
        END;
    END LOOP;
    PERFORM test.holds(endings @> '{f, upheld f, dismissed f}', 'the run reaches each ending');
END $$;

-- Neither the sanction of a deleted post nor a reputation that has faded stops the other rows of a job.
SELECT test.be('none');
SELECT expire_sanctions();
SELECT sanction_content('post', test.id(20), 'quarantine', 'Check', now() + '1 day'), sanction_content('answer', test.id(21), 'removal', 'Spam');
DELETE FROM posts WHERE id = test.id(20);
SELECT test.pass_time(test.id(20));
SELECT test.equal(expire_sanctions(), 1, 'expired sanctions');
SELECT reverse_sanction(id) FROM sanctions WHERE target_type = 'answer';
INSERT INTO reputation_aggregates (profile_id, space_id, decayed_points, last_decay_at)
VALUES (test.id(3), test.id(10), 5e-324, now() - interval '2 years'), (test.id(4), test.id(10), 8, now() - interval '2 years');
SELECT test.equal(decay_reputation(), 2, 'decayed rows');

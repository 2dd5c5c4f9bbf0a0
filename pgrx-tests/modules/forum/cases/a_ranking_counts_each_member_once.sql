-- modules: forum
-- Six members complete a goal several times, and some attempts are deleted. The application refuses
-- every UPDATE of its table of goals.
SET search_path = forum;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 6) n;
INSERT INTO track_goals (id) VALUES (test.id(1));
CREATE FUNCTION test.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'a trigger of the application fired'; END $$;
CREATE TRIGGER refuse BEFORE UPDATE ON track_goals EXECUTE FUNCTION test.refuse();
CREATE VIEW test.attempts AS
SELECT user_id, days_to_complete AS days, ranking, execution_pace FROM user_goal_history h JOIN goal_metrics ON user_goal_history_id = h.id;

SELECT setseed(0.2);
DO $$
BEGIN
    FOR step IN 1..test.short_or_long(40, 200) LOOP
        IF random() < 0.25 THEN
            DELETE FROM user_goal_history WHERE id = (SELECT id FROM user_goal_history ORDER BY random() LIMIT 1);
        ELSE
            INSERT INTO user_goal_history (user_id, goal_id, status, started_at)
            VALUES (test.id(1 + floor(6 * random())::integer), test.id(1), 'completed', now() - ceil(12 * random()) * interval '24 hours');
        END IF;
        PERFORM test.equal((a.ranking::bigint, a.execution_pace),
                           ((SELECT 1 + count(DISTINCT user_id) FROM test.attempts WHERE user_id <> a.user_id AND days < a.days),
                            CASE WHEN days <= 0.75 * median THEN 'fast' WHEN days >= 1.25 * median THEN 'slow' ELSE 'steady' END),
                           format('step %s', step))
        FROM test.attempts a,
             (SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY days)
              FROM (SELECT min(days) AS days FROM test.attempts GROUP BY user_id) AS fastest) AS m (median);
    END LOOP;
END $$;

DELETE FROM track_goals;
SELECT test.equal(count(*), 0, 'locks of deleted goals') FROM forum_private.goal_locks;

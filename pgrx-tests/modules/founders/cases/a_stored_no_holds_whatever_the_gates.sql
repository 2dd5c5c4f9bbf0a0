-- modules: founders
-- Members answer, delete their answers and stay silent in a random order, while the gates change.
-- Member 9 consents to everything, and tries to read and reach each of them.
SET search_path = founders;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 9) n;
INSERT INTO community_profiles (user_id, display_name) SELECT id, 'Heron' FROM auth.users;
INSERT INTO social_feed_posts (author_id, content) SELECT id, 'Hello' FROM auth.users;
INSERT INTO consent_preferences (user_id, category, enabled) VALUES (test.id(9), 'investor_intros', true);
CREATE TABLE test.model AS SELECT test.id(n) AS id, category, NULL::boolean AS answer
FROM generate_series(1, 8) n, unnest('{social_feed,directory,messaging,investor_intros}'::text[]) AS category;

CREATE FUNCTION test.reaches(person uuid, category text) RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    CASE category
        WHEN 'social_feed' THEN RETURN EXISTS (SELECT FROM social_feed_posts WHERE author_id = person);
        WHEN 'directory' THEN
            PERFORM test.equal(count(*) IN (0, 4), true, 'the ways to read the directory agree')
            FROM (SELECT user_id FROM community_directory UNION ALL SELECT user_id FROM directory_entries
                  UNION ALL SELECT user_id FROM community_profiles UNION ALL SELECT user_id FROM search_members('Heron')) AS found
            WHERE user_id = person;
            RETURN EXISTS (SELECT FROM community_directory WHERE user_id = person);
        WHEN 'messaging' THEN
            PERFORM request_connection(person), test.be('authenticated', person), request_connection(test.id(9)), test.be(9);
            INSERT INTO founder_messages (recipient_id, content) VALUES (person, 'Hello');
        ELSE PERFORM request_connection(person, 'fred_suggestion');
    END CASE;
    RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN insufficient_privilege THEN RETURN false;
          WHEN SQLSTATE 'UNDO0' THEN RETURN true;
END $$;

SELECT setseed(0.3);
DO $$
DECLARE
    chosen record;
    action text;
    gates  text;
    is_reached boolean;
BEGIN
    FOR step IN 1..test.short_or_long(90, 400) LOOP
        SELECT * INTO chosen FROM test.model ORDER BY random() LIMIT 1;
        action := ('{yes, no, delete, look, look}'::text[])[1 + floor(5 * random())];
        gates := CASE WHEN random() < 0.6 THEN 'none' ELSE chosen.category END;
        PERFORM set_config('community_core.consent_gates', gates, false), test.be('authenticated', chosen.id);
        IF action = 'delete' THEN
            DELETE FROM consent_preferences WHERE category = chosen.category;
            chosen.answer := CASE WHEN chosen.answer IS NOT NULL THEN false END;
        ELSIF action <> 'look' THEN
            chosen.answer := action = 'yes';
            INSERT INTO consent_preferences (category, enabled) VALUES (chosen.category, chosen.answer)
            ON CONFLICT (user_id, category) DO UPDATE SET enabled = excluded.enabled;
        END IF;
        PERFORM test.be(9);
        is_reached := test.reaches(chosen.id, chosen.category);
        PERFORM test.be('none');
        UPDATE test.model SET answer = chosen.answer WHERE (id, category) = (chosen.id, chosen.category);
        PERFORM test.equal((is_reached, has_consent(chosen.id, chosen.category)),
                           (coalesce(chosen.answer, gates = 'none'), coalesce(chosen.answer, gates = 'none')),
                           format('step %s, %s %s', step, action, chosen.category));
    END LOOP;
END $$;

SET community_core.consent_gates = 'none';
TRUNCATE consent_preferences;
SELECT test.equal(count(*), 0, 'answers that TRUNCATE turned into silence') FROM test.model WHERE has_consent(id, category) <> (answer IS NULL);
INSERT INTO consent_preferences (user_id, category, enabled) VALUES (test.id(9), 'directory', true);

-- A hidden column is a no, too.
UPDATE community_profiles SET visibility_settings = '{"show_name": true}' WHERE user_id = test.id(9);
SELECT test.be(1);
SELECT test.equal(count(*), 0, 'whole profiles of a member who hides a column') FROM community_profiles WHERE user_id = test.id(9);
SELECT test.be('none');

DELETE FROM auth.users;
SELECT test.equal(count(*), 0, 'traces of deleted accounts') FROM founders_private.deleted_consents;

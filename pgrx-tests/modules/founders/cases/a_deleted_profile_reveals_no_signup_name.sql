-- modules: founders
-- People post, consent, and insert and delete their profiles in a random order. The model has the name that others may see.
INSERT INTO auth.users (id, raw_user_meta_data)
SELECT test.id(n), '{"full_name": "Ada Quill", "avatar_url": "https://example.org/ada.png"}' FROM generate_series(1, 12) n;
CREATE TABLE test.model AS SELECT id, 'Ada Quill' AS name, false AS has_profile FROM auth.users;
SELECT setseed(0.4);
DO $$
DECLARE
    person uuid;
    action text;
BEGIN
    FOR step IN 1..test.short_or_long(70, 200) LOOP
        person := test.id(1 + floor(12 * random())::integer);
        action := CASE WHEN step % 30 = 0 THEN 'truncate' ELSE ('{post, consent, insert, delete}'::text[])[1 + floor(4 * random())] END;
        UPDATE test.model SET has_profile = name IS NOT NULL WHERE id = person AND action IN ('post', 'consent');
        UPDATE test.model SET has_profile = true, name = 'Heron' WHERE id = person AND action = 'insert';
        UPDATE test.model SET has_profile = false, name = NULL WHERE has_profile AND (action = 'truncate' OR id = person AND action = 'delete');

        PERFORM test.be('authenticated', person) WHERE action <> 'truncate';
        CASE action
            WHEN 'post' THEN INSERT INTO founders.social_feed_posts (content) VALUES ('Hello');
            WHEN 'consent' THEN INSERT INTO founders.consent_preferences (category, enabled) VALUES ('directory', true)
                                ON CONFLICT (user_id, category) DO UPDATE SET enabled = true;
            WHEN 'insert' THEN INSERT INTO founders.community_profiles (display_name) VALUES ('Heron') ON CONFLICT DO NOTHING;
            WHEN 'delete' THEN DELETE FROM founders.community_profiles;
            WHEN 'truncate' THEN TRUNCATE founders.community_profiles CASCADE;
        END CASE;
        PERFORM test.be('none');

        PERFORM test.equal((n.user_id, n.display_name, n.avatar_url IS NOT NULL, p.id IS NOT NULL),
                           (m.id, m.name, m.name IS NOT DISTINCT FROM 'Ada Quill', m.has_profile), format('step %s, %s', step, action))
        FROM test.model m LEFT JOIN founders.member_names n ON n.user_id = m.id LEFT JOIN founders.community_profiles p ON p.user_id = m.id;
    END LOOP;
END $$;

-- The step of a repair that gives consenting people a profile skips them too.
TRUNCATE founders.community_profiles CASCADE;
SELECT founders_private.create_listed_profiles();
SELECT test.equal(count(*), 0, 'profiles') FROM founders.community_profiles;

-- Accounts can be deleted with and without a profile, and leave no record.
INSERT INTO founders.community_profiles (user_id) VALUES (test.id(1));
DELETE FROM auth.users;
SELECT test.equal(count(*), 0, 'recorded deletions') FROM founders_private.deleted_profiles;

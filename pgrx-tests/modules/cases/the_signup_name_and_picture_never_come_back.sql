-- modules: founders,forum,tenancy
-- In each module, a member clears the name and the picture, or changes only one of them.
INSERT INTO auth.users (id, raw_user_meta_data)
SELECT test.id(n), '{"full_name": "Ada Legal", "avatar_url": "https://example.org/face.png"}' FROM generate_series(1, 4) n;
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT id, 'directory', true FROM auth.users;

-- Member 1 has chosen a name, 2 still has the automatic profile, and 3 has deleted it.
SELECT test.be(1);
UPDATE founders.community_profiles SET display_name = 'Heron' WHERE user_id = test.id(1);
SELECT test.be(3);
DELETE FROM founders.community_profiles;
SELECT format('SELECT test.be(%s)', n), $$
    INSERT INTO founders.community_profiles (display_name, avatar_url) VALUES ('', NULL)
    ON CONFLICT (user_id) DO UPDATE SET display_name = excluded.display_name, avatar_url = excluded.avatar_url$$
FROM generate_series(1, 3) n \gexec
SELECT test.be(4);
INSERT INTO founders.community_profiles (bio) VALUES ('Boats') ON CONFLICT (user_id) DO UPDATE SET bio = excluded.bio;
SELECT test.equal(array_agg(concat(display_name, avatar_url) ORDER BY user_id), '{"","","",Ada Legalhttps://example.org/face.png}')
FROM founders.community_directory;

SELECT test.be(1);
INSERT INTO tenancy.profiles DEFAULT VALUES;
SELECT test.equal(full_name, 'Ada Legal', 'the first profile') FROM tenancy.profiles;
INSERT INTO tenancy.profiles (full_name, avatar_url) VALUES (NULL, NULL)
ON CONFLICT (id) DO UPDATE SET full_name = excluded.full_name, avatar_url = excluded.avatar_url;
SELECT test.equal(concat(full_name, avatar_url), '') FROM tenancy.profiles;

SELECT forum.change_name('Heron', 'https://example.org/cat.png');
SELECT test.equal(display_name || ' ' || avatar_url, 'Crane https://example.org/cat.png') FROM forum.change_name('Crane');
SELECT test.equal(display_name || ' ' || avatar_url, 'Crane ') FROM forum.change_name(NULL, '');
SELECT test.be(2), forum.change_name('Swan', 'https://example.org/cat.png'), test.be(3), forum.change_name('Duck');
INSERT INTO forum.community_posts (content) VALUES ('Hello');
SELECT test.be('service_role');
INSERT INTO forum.profiles (id) VALUES (test.id(2))
ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name, avatar_url = excluded.avatar_url;
DELETE FROM forum.profiles WHERE id = test.id(3);
SELECT test.equal(array_agg(a.display_name), '{NULL}') FROM forum.community_posts p, forum.author(p) a;
SELECT test.be('none');
SELECT test.equal(array_agg(concat(display_name, avatar_url) ORDER BY user_id),
                  '{Crane,"",https://example.org/face.png,Ada Legalhttps://example.org/face.png}') FROM forum.member_names;

DELETE FROM auth.users;
SELECT test.equal(count(*), 0, 'traces of deleted accounts') FROM forum_private.cleared_profile_columns;

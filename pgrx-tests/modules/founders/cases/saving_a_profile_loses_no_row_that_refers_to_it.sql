-- modules: founders
-- Four members get automatic profiles. Then the application adds foreign keys to them.
SET search_path = founders;
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), '{"full_name": "Ada"}' FROM generate_series(1, 4) n;
INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, 'directory', true FROM auth.users;
SELECT test.be(1);
WITH saved AS (INSERT INTO community_profiles (bio) VALUES ('Clinics') RETURNING *)
SELECT test.equal(array_agg(display_name || ' ' || bio), '{Ada Clinics}', 'without a foreign key, an INSERT replaces the profile') FROM saved;

SELECT test.be('none');
CREATE TABLE public.stars AS SELECT user_id FROM directory_entries;
ALTER TABLE public.stars ADD FOREIGN KEY (user_id) REFERENCES directory_entries ON DELETE CASCADE;
SELECT test.be(2);
SELECT test.fails($$INSERT INTO community_profiles (bio) VALUES ('Boats')$$, '23505');

SELECT test.be('none');
DROP TABLE public.stars;
CREATE TABLE public.badges AS SELECT id AS profile_id FROM community_profiles;
ALTER TABLE public.badges ADD FOREIGN KEY (profile_id) REFERENCES community_profiles ON DELETE SET NULL;
SELECT test.be(2);
SELECT test.fails($$INSERT INTO community_profiles (display_name) VALUES ('Ben')$$, '23505');
INSERT INTO community_profiles (bio) VALUES ('Boats') ON CONFLICT DO NOTHING;
SELECT test.be(3);
INSERT INTO community_profiles (bio) VALUES ('Cars') ON CONFLICT (user_id) DO UPDATE SET bio = excluded.bio;
SELECT test.be(4);
INSERT INTO community_profiles (display_name) VALUES ('Dana') ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name;
SELECT test.be('none');
SELECT test.equal(array_agg(display_name || ':' || bio ORDER BY user_id), '{Ada:Clinics,Ada:,Ada:Cars,Dana:}')
FROM public.badges JOIN community_profiles ON id = profile_id;

-- The client that chose an id for its first upsert sends that id again.
SELECT test.be(2);
SELECT format($$INSERT INTO community_profiles (id, bio) VALUES (test.id(2), %L) ON CONFLICT (id) DO UPDATE SET id = excluded.id, bio = excluded.bio$$, bio)
FROM unnest('{Boats,Bikes}'::text[]) AS bio \gexec
SELECT test.be('none');
SELECT test.equal(array_agg(bio), '{Bikes}') FROM public.badges JOIN community_profiles ON id = profile_id WHERE user_id = test.id(2);

-- modules: spaces
-- Person 2 is banned from the site, 3 from one space, and 4 is shadow-banned. Person 5 was banned before any use.
\ir ../../../support/consequences/table.sql
SET search_path = spaces;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id) SELECT test.id(10), test.id(n) FROM generate_series(2, 4) AS n;
SELECT sanction(test.id(n), type, 'Spam', space_id => CASE type WHEN 'space_ban' THEN test.id(10) END)
FROM (VALUES (2, 'site_ban'), (3, 'space_ban'), (4, 'shadow_ban'), (5, 'site_ban')) AS bans (n, type);
\set rename 'UPDATE profiles SET display_name = ''Pills'' WHERE id = auth.uid()'

INSERT INTO test.things VALUES ('renamed', $$SELECT test.number(id) FROM profiles WHERE display_name = 'Pills'$$);
INSERT INTO test.causes VALUES
    ('SELECT test.be(2); ' || :'rename', '42501'),
    ($$SELECT test.be(2); UPDATE profiles SET avatar_url = 'https://example.org/pills'$$, '42501'),
    ($$SELECT test.be(2); INSERT INTO profiles (id, display_name) VALUES (auth.uid(), 'Pills')
       ON CONFLICT (id) DO UPDATE SET display_name = excluded.display_name$$, '42501'),
    ('SELECT test.be(2); UPDATE profiles SET display_name = display_name, avatar_url = avatar_url', '-'),
    ($$UPDATE auth.users SET raw_user_meta_data = '{"name": "Pills"}'; SELECT test.be(5);
       INSERT INTO blocks (blocked_id) VALUES (test.id(1))$$, '-'),
    ($$SELECT test.be('service_role', test.id(2)); $$ || :'rename', '2'),
    ('SELECT test.be(3); ' || :'rename', '3'),
    ('SELECT test.be(4); ' || :'rename', '4'),
    ('SELECT reverse_sanction(id) FROM sanctions WHERE profile_id = test.id(2); SELECT test.be(2); ' || :'rename', '2');
CALL test.check_causes();

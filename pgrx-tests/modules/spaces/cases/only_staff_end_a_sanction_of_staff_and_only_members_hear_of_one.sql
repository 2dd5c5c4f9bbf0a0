-- modules: spaces
-- slow
-- Dan is staff of the site, and Ada owns the space.
\ir ../staff_site.sql
INSERT INTO profiles (id) VALUES (test.id(4));
CREATE FUNCTION test.be_staff() RETURNS text LANGUAGE sql AS $$
    SELECT test.be(4);
    SELECT set_config('request.jwt.claims', json_build_object('sub', test.id(4), 'app_metadata', '{"staff": ["spaces"]}'::json)::text, false)
$$;
BEGIN;
SELECT sanction(test.id(3), 'shadow_ban', 'Spam', test.id(10)), test.be_staff();
SELECT sanction(test.id(3), 'space_ban', 'Threats', test.id(10)), sanction_content('post', test.id(20), 'removal', 'Unlawful');
SELECT test.be(2);
SELECT appeal_sanction(id, 'It is lawful') FROM sanctions;
SELECT test.be(1);
SELECT test.fails(format('SELECT %s(%L)', decision, id), '42501', 'staff') FROM sanctions, unnest('{reverse_sanction, uphold_sanction}'::text[]) AS decision;
SELECT test.fails($$SELECT set_member_status(test.id(10), test.id(3), 'active')$$, '42501', 'staff');
SELECT test.be_staff();
SELECT test.equal(count(reverse_sanction(id)), 3, 'sanctions that staff reverse') FROM sanctions;
ROLLBACK;

-- Ben belongs to the space when his post is removed, and has left when that is reversed. He is then
-- banned and his answer is removed, and he joins again before these end.
SELECT test.be(1), sanction_content('post', test.id(20), 'removal', 'Off topic');
SELECT test.be(2), leave_space(test.id(10));
SELECT test.be(1), sanction_content('answer', test.id(21), 'removal', 'Off topic');
SELECT reverse_sanction(id) FROM sanction(test.id(2), 'space_ban', 'Go away', test.id(10));
SELECT reverse_sanction(id) FROM sanctions WHERE target_type = 'post';
SELECT test.be(2), join_space(test.id(10));
SELECT appeal_sanction(id, 'Why?') FROM sanctions WHERE target_type = 'answer';
SELECT test.be(1);
SELECT uphold_sanction(id), reverse_sanction(id) FROM sanctions WHERE target_type = 'answer';
-- An invitation does not make a member.
SELECT invite_member(test.id(10), test.id(4)), sanction(test.id(4), 'space_ban', 'Go away', test.id(10));
SELECT test.be('none'), sanction(test.id(4), 'site_ban', 'Spam');
SELECT test.equal(array_agg(concat_ws(' ', right(profile_id::text, 1), type, payload ->> 'type', payload ->> 'target_type') ORDER BY id),
                  '{2 sanction.imposed removal post, 2 sanction.reversed removal post, 4 sanction.imposed site_ban}')
FROM notifications WHERE channel = 'email' AND type LIKE 'sanction.%';

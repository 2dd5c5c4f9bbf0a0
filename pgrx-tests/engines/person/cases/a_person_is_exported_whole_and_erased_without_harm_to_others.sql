-- modules: all
-- slow
\ir ../life.sql
\ir ../rows.sql

SELECT test.be(1);
BEGIN READ ONLY;
SELECT jsonb_agg(e) AS export FROM community_core.export_person() e \gset
COMMIT;
SELECT test.fails('SELECT community_core.export_person(test.id(2))', '42501'), test.fails('SELECT community_core.export_person(test.id(52))', '42501');
SELECT test.be('anon');
SELECT test.fails('SELECT community_core.export_person(test.id(1))', '42501');
SELECT test.be('service_role');
SELECT test.equal(count(*), jsonb_array_length(:'export'), 'by the id of her user') FROM community_core.export_person(test.id(51));
SELECT test.equal(min(data ->> 'first_name'), 'BEN', 'a user without an account') FROM community_core.export_person(test.id(52));
SELECT test.equal(count(*), 0) FROM community_core.export_person(test.id(99));
SELECT test.be('none');
SELECT test.equal(array_agg(marker) FILTER (WHERE strpos(:'export', marker) = 0), NULL, 'not exported'), test.holds(count(*) > 25)
FROM test.entered;
SELECT test.equal(jsonb_agg(e), NULL, 'exported') FROM jsonb_array_elements(:'export') e
WHERE e::text ~ 'BEN|ben@|SECRET|shadow_ban|a{64}|c{64}' OR strpos(e::text, :'qr_code') > 0;
SELECT test.equal(count(DISTINCT e), count(*), 'each row once') FROM jsonb_array_elements(:'export') e;

CREATE TABLE before AS SELECT * FROM all_rows();
SELECT count(*) AS moves FROM spaces.notifications WHERE type = 'event.moved' AND profile_id = test.id(2) \gset
DELETE FROM auth.users WHERE id = test.id(1);
SELECT assert_erased(:'markers');

-- A row that did not name her changes only in its counters, or as the map says.
CREATE FUNCTION content(data jsonb) RETURNS jsonb LANGUAGE sql
RETURN data - '{updated_at,comment_count,replies_count,admin_count,rating}'::text[];
SELECT test.equal(string_agg(DISTINCT concat_ws(' ', table_name, content ->> 'type'), ', '), 'spaces.notifications message.received, spaces.space_members')
FROM (SELECT table_name, content(data) FROM before
      WHERE data::text !~* concat_ws('|', :'markers', right(test.id(1)::text, 12), test.id(51))
        AND table_name NOT IN (SELECT side_table FROM community_core.side_tables())
      EXCEPT SELECT table_name, content(data) FROM all_rows()) changed;
SELECT test.equal((SELECT count(*) FROM all_rows() WHERE data::text ~ 'BEN'), count(*), 'the words of Ben')
FROM before WHERE data::text ~ 'BEN';
SELECT test.equal((SELECT body FROM spaces.comments WHERE author_id = test.id(2)), 'BEN thanks …'),
       test.equal((SELECT body FROM spaces.answers), 'This answer is by …, …'),
       test.equal((SELECT content ->> 'content' FROM forum.report_evidence WHERE content::text ~ 'forum'), 'This forum post is by …, …');
SELECT test.equal(count(*), :moves, 'the event has not moved') FROM spaces.notifications WHERE type = 'event.moved';

-- modules: spaces
-- slow
-- Old answers lie behind more texts than the search scans, and behind more removed matches than it ranks.
\ir ../staff_site.sql
SET session_replication_role = replica;
INSERT INTO answers (question_id, space_id, body, created_at)
SELECT test.id(20), test.id(10), 'tomato', now() - interval '1 year' FROM generate_series(1, 30);
INSERT INTO posts (space_id, title, state)
SELECT test.id(10), CASE WHEN n <= 60 THEN 'tomato' ELSE 'beans' END, 'published' FROM generate_series(1, 5100) n;
RESET session_replication_role;
SELECT refresh_search(test.id(10)), test.be('anon');
SELECT test.equal(count(*), 90, 'matches') FROM search('tomato', page_size => 100);
SELECT test.equal(count(*), 10, 'the last matches within the limit') FROM search('beans', skip => 290);
SELECT test.be('none');
SET session_replication_role = replica;
INSERT INTO posts (space_id, title, state) SELECT test.id(10), 'tomato', 'removed' FROM generate_series(1, 380);
RESET session_replication_role;
SELECT refresh_search(test.id(10)), test.be('anon');
SELECT test.equal(count(DISTINCT id), 90, 'matches behind removed ones'), test.equal(count(*), 90, 'each once') FROM search('tomato', page_size => 100);

-- The last post of a page disappears before the next page is read.
SELECT test.be('none');
INSERT INTO spaces (id, slug, name) VALUES (test.id(11), 'pages', 'Pages');
INSERT INTO posts (id, space_id, author_id, title, created_at)
SELECT test.id(100 + n), test.id(11), test.id(2), n, now() - (10 - n) * interval '1 day' FROM generate_series(1, 5) n;
CREATE FUNCTION test.pages_continue() RETURNS void LANGUAGE sql AS $$
    SELECT test.be('anon');
    SELECT test.equal(ARRAY(SELECT title FROM front_page(sort, test.id(11), after_id => test.id(103))), '{2, 1}', sort)
    FROM unnest('{newest, top, hot}'::text[]) AS sort;
    SELECT test.be('none');
$$;
SELECT sanction_content('post', test.id(103), 'removal', 'Spam'), test.pages_continue();
SELECT test.be(2), delete_post(test.id(103)), test.pages_continue();
DELETE FROM posts WHERE id = test.id(103);
SELECT test.pages_continue();
UPDATE spaces SET visibility = 'private' WHERE id = test.id(11);
SELECT test.be('anon'), test.fails(format($$SELECT front_page(after_id => test.id(%s))$$, n), '22023') FROM unnest('{102, 103, 999}'::int[]) AS n;

-- Messages are ordered by time, whatever their ids.
SELECT test.be(2);
SELECT send_message(test.id(3), 'newest'), test.be('none');
SELECT id AS thread FROM direct_messages \gset
INSERT INTO direct_message_messages (id, thread_id, sender_id, body, created_at)
SELECT test.id(200 + n), :'thread', test.id(2), n, now() - n * interval '1 day' FROM generate_series(1, 3) n;
SELECT test.be(2), send_message(test.id(3), 'erased') AS erased \gset
SELECT send_message(test.id(3), 'last'), delete_message(test.id(201)), test.be('none');
DELETE FROM direct_message_messages WHERE id = :'erased';
SELECT test.be(3);
SELECT test.equal(ARRAY(SELECT body FROM thread_messages(:'thread')), '{last, newest, 2, 3}');
SELECT test.equal(ARRAY(SELECT body FROM thread_messages(:'thread', test.id(201))), '{2, 3}');
SELECT test.equal(ARRAY(SELECT body FROM thread_messages(:'thread', :'erased')), '{newest, 2, 3}');
SELECT test.fails(format('SELECT thread_messages(%L, test.id(999))', :'thread'), '22023');

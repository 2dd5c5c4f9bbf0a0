-- modules: spaces
-- slow
-- The server deletes a space with everything in it. Member 4 then gives the old ids to rows in a
-- space of his own.
\ir ../staff_site.sql
SELECT test.be(2);
INSERT INTO posts (id, space_id, title) SELECT test.id(n), test.id(10), 'Post ' || n FROM generate_series(51, 56) n;
INSERT INTO posts (space_id, title) VALUES (test.id(10), 'With a generated id') RETURNING id AS generated \gset
SELECT test.be(3);
INSERT INTO pledges (target_type, target_id, interval, amount, currency) VALUES ('post', test.id(51), 'month', 5, 'EUR');
INSERT INTO donations (target_type, target_id, amount, currency) VALUES ('post', test.id(52), 5, 'EUR'), ('post', :'generated', 5, 'EUR');
INSERT INTO bounties (target_type, target_id, amount, currency, expires_at) VALUES ('post', test.id(53), 5, 'EUR', now() + '1 week');
INSERT INTO reports (target_type, target_id, reason) VALUES ('comment', test.id(22), 'Rude');
SELECT test.be(1);
SELECT pin_post(test.id(54)), sanction_content('comment', test.id(23), 'removal', 'Rude');
UPDATE answers SET body = 'Take wheat';

-- An upsert of an existing row passes, although the log has its id.
INSERT INTO workshops (id, space_id, title) VALUES (test.id(40), test.id(10), 'Bread') ON CONFLICT (id) DO UPDATE SET title = excluded.title;
SELECT test.be(4);
INSERT INTO spaces (id, slug, name) VALUES (test.id(11), 'own', 'Own');
INSERT INTO posts (id, space_id, post_type, title) VALUES (test.id(60), test.id(11), 'question', 'Why?');

-- Reports and sanctions outlive their content, but not their space.
SELECT test.be('service_role');
DELETE FROM comments;
SELECT test.be(4);
SELECT test.fails(format('INSERT INTO comments (id, post_id, body) VALUES (%L, test.id(60), ''x'')', test.id(n)), '23505', 'deleted row of comments')
FROM generate_series(22, 23) n;

SELECT test.be('service_role');
DELETE FROM spaces WHERE id = test.id(10);
CREATE TEMP TABLE takeovers AS SELECT unnest(ARRAY[
    $$INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'new', 'New', test.id(4))$$,
    $$INSERT INTO answers (id, question_id, body, author_id) VALUES (test.id(21), test.id(60), 'x', test.id(4))$$,
    $$INSERT INTO events (id, space_id, title, start_at, end_at) VALUES (test.id(30), test.id(11), 'x', now(), now() + '1 hour')$$,
    $$INSERT INTO workshops (id, space_id, title) VALUES (test.id(40), test.id(11), 'x')$$]) AS statement
UNION ALL SELECT format($$INSERT INTO posts (id, space_id, title, author_id) VALUES (%L, test.id(11), 'x', test.id(4))$$, id)
FROM unnest(ARRAY[test.id(51), test.id(52), test.id(53), test.id(54), :'generated']) AS id;
GRANT SELECT ON takeovers TO authenticated;
SELECT test.be(4);
SELECT test.fails(statement, '23505', 'belonged to a deleted row') FROM takeovers;

-- An id that nothing refers to is free, and so is one that only a row of another kind had.
INSERT INTO posts (id, space_id, title) VALUES (test.id(55), test.id(11), 'x'), (test.id(30), test.id(11), 'x');
-- Nor does an UPDATE change an id.
DO $$
DECLARE
    takeover text;
BEGIN
    FOREACH takeover IN ARRAY ARRAY['UPDATE spaces SET id = test.id(10)', 'UPDATE posts SET id = test.id(51) WHERE id = test.id(55)'] LOOP
        BEGIN
            EXECUTE takeover;
        EXCEPTION WHEN insufficient_privilege THEN
        END;
    END LOOP;
END $$;
SELECT test.equal((SELECT count(*) FROM spaces WHERE id = test.id(10)) + (SELECT count(*) FROM posts WHERE id = test.id(51)), 0, 'changed ids');

SELECT test.be('service_role');
TABLE takeovers \gexec
SELECT test.equal(count(*), 4, 'restored posts') FROM posts WHERE id BETWEEN test.id(51) AND test.id(54);

-- modules: founders,forum
-- slow
-- Member 1 passes made-up rows to each function that embeds a person. Account 2 never used the
-- modules, 3 wrote only a private post in founders, and 4 wrote a public post in both.
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), jsonb_build_object('full_name', 'Person ' || n) FROM generate_series(1, 5) n;
INSERT INTO founders.social_feed_posts (id, author_id, content, is_public) VALUES (test.id(3), test.id(3), 'x', false), (test.id(4), test.id(4), 'x', true);
INSERT INTO forum.community_posts (id, author_id, content) VALUES (test.id(4), test.id(4), 'x');

CREATE FUNCTION test.names(embed regprocedure) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    names text;
BEGIN
    -- Each id in the row is the person's, so the rows of 3 and 4 also have the id of a real post.
    EXECUTE format($query$
        SELECT string_agg(n.display_name, ', ' ORDER BY person) FROM generate_series(1, 4) AS person,
            %s(jsonb_populate_record(NULL::%s, (SELECT jsonb_object_agg(key, test.id(person))
                FROM unnest('{id, author_id, user_id, sender_id, recipient_id, requester_id}'::text[]) AS key))) n$query$,
        split_part(embed::text, '(', 1), (SELECT proargtypes[0]::regtype FROM pg_proc WHERE oid = embed)) INTO names;
    RETURN names;
END $$;
CREATE VIEW test.embeds AS SELECT oid::regprocedure AS embed FROM pg_proc
WHERE prorettype IN ('founders.member_names'::regtype, 'forum.member_names'::regtype) AND pronargs = 1;
GRANT SELECT ON test.embeds TO PUBLIC;
SELECT test.be(1);
SELECT test.equal(count(*), 13, 'functions') FROM test.embeds;
SELECT test.equal(test.names(embed), 'Person 1, Person 4', embed::text) FROM test.embeds;
SELECT test.be('service_role');
SELECT test.equal(test.names(embed), 'Person 1, Person 2, Person 3, Person 4', embed::text) FROM test.embeds;

-- Asking an account for a connection does not reveal its name, and the request stays in a join.
INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES (test.id(4), 'messaging', true);
SELECT test.be(1);
SELECT founders.request_connection(test.id(n)) FROM generate_series(2, 3) n;
SELECT test.equal(array_agg(n.display_name ORDER BY n.user_id), '{NULL, Person 3}') FROM founders.founder_connections c, founders.recipient(c) n;

-- A request can embed the people of a row that it writes.
SELECT test.be(5);
WITH sent AS (INSERT INTO founders.founder_messages AS m (recipient_id, content) VALUES (test.id(4), 'Hello') RETURNING m)
SELECT test.equal(string_agg(s.display_name || ' to ' || r.display_name, ''), 'Person 5 to Person 4')
FROM sent, founders.sender(m) s, founders.recipient(m) r;
WITH posted AS (INSERT INTO forum.community_posts AS p (content) VALUES ('Hello') RETURNING p)
SELECT test.equal(array_agg(a.display_name), '{Person 5}') FROM posted, forum.author(p) a;
SELECT test.be(4);
WITH seen AS (UPDATE founders.founder_messages m SET is_read = true RETURNING m)
SELECT test.equal(array_agg(s.display_name), '{Person 5}') FROM seen, founders.sender(m) s;

-- A row that the application's own policy shows has its author.
SELECT test.be('none');
CREATE POLICY own ON founders.social_feed_posts FOR SELECT TO authenticated USING (true);
SELECT test.be(5);
SELECT test.equal(array_agg(a.display_name ORDER BY a.user_id), '{Person 3, Person 4}') FROM founders.social_feed_posts p, founders.author(p) a;

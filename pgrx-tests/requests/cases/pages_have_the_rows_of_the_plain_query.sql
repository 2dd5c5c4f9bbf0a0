-- modules: all
\set size 70
\ir ../site/all.sql
UPDATE spaces.spaces SET visibility = 'private' WHERE id BETWEEN test.id(3) AND test.id(8);
UPDATE spaces.posts SET author_id = test.id(1) WHERE id = test.id(3);
SET session_replication_role = replica;
UPDATE spaces.posts SET score = get_byte(uuid_send(id), 15) % 7;
RESET session_replication_role;
UPDATE spaces.direct_messages SET last_message_at = date_trunc('hour', last_message_at);
SELECT test.be(1);

-- page: a query whose $1 is the id of the last row of the page before.
CREATE FUNCTION pg_temp.compare(page text, plain text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    paged uuid[] := '{}';
    ids   uuid[];
BEGIN
    LOOP
        EXECUTE format('SELECT ARRAY(SELECT id FROM %s)', page) INTO ids USING paged[cardinality(paged)];
        EXIT WHEN ids = '{}' OR ids && paged;
        PERFORM test.holds(cardinality(ids) <= 7, 'the size of a page');
        paged := paged || ids;
    END LOOP;
    EXECUTE format('SELECT ARRAY(SELECT id FROM %s DESC, id DESC)', plain) INTO ids;
    PERFORM test.holds(cardinality(ids) > 7, 'several pages'), test.equal(paged, ids, page);
END
$$;
SELECT test.equal(spaces.few_readable_spaces(), NULL, 'the reader has many spaces');
SELECT pg_temp.compare(format('spaces.front_page(%L, NULL, 7, $1)', sort),
                       'spaces.posts WHERE space_id IN (SELECT spaces.readable_space_ids()) ORDER BY ' || rank)
FROM (VALUES ('newest', 'created_at'), ('top', 'score'), ('hot', 'spaces.hot_rank(score, created_at)')) AS sorts (sort, rank);
SELECT pg_temp.compare('spaces.inbox((SELECT last_message_at FROM spaces.direct_messages WHERE id = $1), $1, 7)',
                       'spaces.direct_messages ORDER BY last_message_at');
SELECT pg_temp.compare('spaces.thread_messages(test.id(2), $1, 7)', 'spaces.direct_message_messages WHERE thread_id = test.id(2) ORDER BY created_at DESC, id');
SELECT pg_temp.compare('founders.inbox(NULL, $1, 7)', 'founders.founder_messages ORDER BY created_at');
SELECT pg_temp.compare('founders.inbox(test.id(21), $1, 7)',
                       'founders.founder_messages WHERE test.id(21) IN (sender_id, recipient_id) ORDER BY created_at');
SELECT test.fails('SELECT founders.inbox(before_id => test.id(1))', '22023');
SELECT test.be(3);
SELECT test.equal(count(*), 0, 'messages of other people') FROM spaces.thread_messages(test.id(2));

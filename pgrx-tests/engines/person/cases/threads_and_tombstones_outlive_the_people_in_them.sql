-- modules: spaces
-- Three people exchange direct messages, and a sender deletes one of them. Two accounts are
-- deleted, and later the third.
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 3) n;
SELECT test.be(2);
SELECT spaces.send_message(test.id(1), 'from 2'), spaces.delete_message(spaces.send_message(test.id(1), 'a threat'));
SELECT test.be(1);
SELECT spaces.send_message(test.id(n), 'to ' || n) FROM generate_series(2, 3) n;
SELECT test.be('none');
DELETE FROM auth.users WHERE id > test.id(1);

SELECT test.be(1);
SELECT test.equal(array_agg(body ORDER BY body), '{to 2,to 3}') FROM spaces.direct_message_messages;
SELECT test.fails($$INSERT INTO spaces.direct_message_messages (thread_id, body) SELECT id, 'Hello?' FROM spaces.direct_messages$$, '23514', 'has left');
SELECT test.fails($$SELECT spaces.send_message(NULL, 'Hello?')$$, '23502');
SELECT test.be('none');
DELETE FROM auth.users;
SELECT test.equal(array_agg(body), '{a threat}'), test.equal(count(sender_id), 0, 'messages that still have a sender') FROM spaces.direct_message_messages;
SELECT test.equal(array_agg(rows ORDER BY months), '{0,1}', 'messages due after 11 and 13 months')
FROM unnest('{11,13}'::int[]) months, community_core.retention_due(now() + make_interval(months => months))
WHERE table_name = 'spaces.direct_message_messages';

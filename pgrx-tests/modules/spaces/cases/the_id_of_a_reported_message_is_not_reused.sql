-- modules: spaces
-- A report outlives a direct message, whose sender has left. Its id would join another message to that case.
\ir ../staff_site.sql
SELECT test.be(3);
SELECT send_message(test.id(2), 'Rude words') AS message \gset
SELECT test.be(2);
INSERT INTO reports (target_type, target_id, reason) VALUES ('message', :'message', 'Rude');
SELECT send_message(test.id(1), 'Hello') AS hello \gset
SELECT thread_id AS thread FROM direct_message_messages WHERE id = :'hello' \gset
SELECT test.be('none');
DELETE FROM auth.users WHERE id = test.id(3);

SELECT test.be(2);
SELECT test.fails(format($$INSERT INTO direct_message_messages (id, thread_id, body) VALUES (%L, %L, 'x')$$, :'message', :'thread'),
                  '23505', 'belonged to a deleted row');

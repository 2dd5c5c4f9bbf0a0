-- modules: none
-- slow
-- Retention deletes an audited ticket, which cascades through an unaudited thread to an audited
-- reply. erase_log is turned on only afterwards.
SET search_path = public, community_core;
CREATE TABLE tickets (id int PRIMARY KEY, is_closed boolean, body text, made_at timestamptz);
CREATE TABLE threads (id int PRIMARY KEY, ticket_id int REFERENCES tickets ON DELETE CASCADE);
CREATE TABLE replies (id int PRIMARY KEY, thread_id int REFERENCES threads ON DELETE CASCADE, body text);
SELECT audit_changes('tickets', erasable => true), audit_changes('replies', erasable => true), set_option('replies', 'record', 'changes');
INSERT INTO tickets VALUES (1, false, 'expired', now() - interval '100 days'), (2, false, 'young', now()),
                           (3, false, 'emptied', now() - interval '10 days');
INSERT INTO threads VALUES (1, 1), (2, 2);
INSERT INTO replies VALUES (1, 1, 'cascaded'), (2, 2, 'live'), (3, 2, 'withdrawn');
UPDATE tickets SET is_closed = true;
SELECT create_retention_policy('tickets', 'made_at', '90 days', 'delete', condition => 'is_closed'),
       create_retention_policy('tickets', 'made_at', '7 days', 'null', '["body"]');
SELECT set_option('tickets', 'erase_log', 'off');
CALL apply_retention();
DELETE FROM replies WHERE id = 3;
DELETE FROM tickets WHERE id = 3;
ALTER TABLE replies RENAME TO answers;
SELECT test.equal(count(*), count(DISTINCT object), 'one row for each table') FROM status() WHERE check_name = 'retention_copies';
SELECT set_option('tickets', 'erase_log', 'on');

CREATE TABLE warned AS SELECT * FROM status() WHERE check_name = 'retention_copies';
SELECT test.equal(string_agg(object, ' ' ORDER BY object), 'public.answers public.tickets') FROM warned;
SELECT hint FROM warned \gexec
SELECT test.equal(count(*), 0, 'warnings after the hints') FROM status() WHERE check_name = 'retention_copies';
SELECT test.equal(string_agg(DISTINCT new_data ->> 'body', ' '), 'live withdrawn young') FROM audit_log;

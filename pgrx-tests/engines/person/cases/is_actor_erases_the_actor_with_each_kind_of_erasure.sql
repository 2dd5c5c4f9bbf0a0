-- modules: none
-- slow
-- Six users have edited a comment. They leave without the option, by a DELETE, by a call, after a hold and at a deadline.
\ir ../removal.sql
SELECT test.equal(test.finding('erasure_actor'), NULL, 'a question without actors');
INSERT INTO users SELECT generate_series(3, 6);
SELECT format('SELECT test.act_as(%s)', id), format('UPDATE comments SET likes = %s WHERE id = 2', id) FROM generate_series(1, 6) AS id \gexec
SELECT test.be('none');
SELECT test.equal(count(*), 1, 'questions') FROM status() WHERE check_name = 'erasure_actor' AND hint ~ $$'is_actor', 'on'.*'is_actor', 'off'$$;
SELECT test.fails($$SELECT set_option('users', 'is_actor', 'maybe')$$, '22023', 'on or off');
SELECT test.fails($$SELECT set_option('comments', 'is_actor', 'on')$$, '22023');

SELECT set_option('users', 'is_actor', 'off');
SELECT test.equal(test.finding('erasure_actor'), NULL);
DELETE FROM users WHERE id = 6;
SELECT test.equal(test.actors(), '1, 2, 3, 4, 5, 6');

-- A log that the erasure does not read keeps its actors.
CREATE SCHEMA other;
CREATE TABLE other.prices (id int PRIMARY KEY);
SELECT audit_tables(schema => 'other');
SELECT set_option('users', 'is_actor', 'on'), declare_people('users'), test.act_as(1);
INSERT INTO other.prices VALUES (1);
DELETE FROM users WHERE id = 1;
SELECT test.be('none'), erase_person('users', '3');
SELECT test.equal(test.actors(), '2, 4, 5, 6'), test.equal(actor_id, '1') FROM other_audit.audit_log;

SELECT set_option('public_audit.audit_log', 'hold', 'Inquiry');
DELETE FROM users WHERE id = 4;
CALL maintain();
SELECT test.equal(test.actors(), '2, 4, 5, 6');
SELECT set_option('public_audit.audit_log', 'hold', NULL), set_option('public_audit.audit_log', 'erase_after', '7 days');
DELETE FROM users WHERE id = 5;
CALL maintain();
SELECT test.equal(test.actors(), '2, 5, 6');

-- A newcomer with the id of a waiting person remains the actor of her own changes.
SELECT test.act_as(5);
INSERT INTO users VALUES (5, 'newcomer');
SELECT test.be('none'), test.let_days_pass(7);
SELECT test.equal(array_agg(new_data ->> 'name'), '{newcomer}') FROM public_audit.audit_log WHERE actor_id = '5';
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

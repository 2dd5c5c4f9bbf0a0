-- modules: spaces
-- slow
-- The application runs each statement in an INSTEAD OF trigger of a view.
\ir ../staff_site.sql
CREATE VIEW test.requests AS SELECT ''::text AS statement;
CREATE FUNCTION test.run() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN EXECUTE NEW.statement; RETURN NEW; END';
CREATE TRIGGER run INSTEAD OF INSERT ON test.requests FOR EACH ROW EXECUTE FUNCTION test.run();
GRANT INSERT ON test.requests TO authenticated;
CREATE FUNCTION test.nested(statement text) RETURNS text LANGUAGE sql RETURN format('INSERT INTO test.requests VALUES (%L)', statement);
INSERT INTO automod_rules (space_id, rule_type, config) VALUES (test.id(10), 'banned_domain', '{"domains": ["spam.example"], "action": "refuse"}');
INSERT INTO assignments (id, workshop_id, title) VALUES (test.id(41), test.id(40), 'Bake');
INSERT INTO workshop_enrollments (workshop_id, profile_id) VALUES (test.id(40), test.id(2));

SELECT test.be(2);
INSERT INTO test.requests VALUES ($$UPDATE posts SET body = 'Ben Marsh asks'$$);
SELECT test.equal(count(*), 2, 'versions') FROM post_versions;
SELECT test.fails(test.nested(format($$UPDATE %s SET body = 'See spam.example'$$, name)), '23514', 'banned_domain')
FROM unnest('{posts, answers, comments}'::text[]) AS name;
INSERT INTO assignment_submissions (assignment_id, submission_url) VALUES (test.id(41), 'https://example.org/1');
SELECT id AS ticket FROM book_ticket(test.id(30)) \gset
SELECT test.be(1), lock_thread(test.id(20));
SELECT grade_submission(id, 50) FROM assignment_submissions;
SELECT test.be(2);
SELECT test.fails(test.nested(format($$UPDATE %s SET body = 'Later'$$, name)), '42501', 'locked') FROM unnest('{posts, answers, comments}'::text[]) AS name;
SELECT test.fails(test.nested($$UPDATE assignment_submissions SET submission_url = 'https://example.org/2'$$), '23514', 'graded');

SELECT test.be(1);
SELECT max(id::text) AS earlier FROM audit_logs \gset
INSERT INTO test.requests VALUES
    ($$INSERT INTO tags (space_id, name) VALUES (test.id(10), 'flour')$$),
    ($$SELECT move_comment(test.id(23), test.id(22))$$),
    ($$SELECT accept_answer(test.id(21))$$),
    ($$SELECT unaccept_answer(test.id(20))$$),
    ($$UPDATE assignments SET title = 'Bake bread'$$),
    ($$UPDATE workshop_enrollments SET status = 'dropped'$$),
    ($$UPDATE event_access SET meeting_link = 'https://secret.example/new'$$),
    (format('SELECT cancel_ticket(%L)', :'ticket'));
SELECT test.equal(array_agg(entity_type ORDER BY id), '{tag, comment, question, question, assignment, enrollment, event_access, ticket}')
FROM audit_logs WHERE id > :'earlier';

-- An erasure still stores no version, and passes the lock.
SELECT test.be('none');
DELETE FROM auth.users WHERE id = test.id(2);
SELECT test.equal(array_agg(metadata ->> 'body' ORDER BY version_number), '{"", … asks}') FROM post_versions;

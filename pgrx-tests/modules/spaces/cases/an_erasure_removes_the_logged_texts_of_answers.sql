-- modules: spaces
-- slow
-- Member 3 has the privilege edit, and rewrites answers of members 2 and 1. The server deletes one
-- of them. Then the people leave one by one.
\ir ../staff_site.sql
UPDATE privilege_thresholds SET required_points = 0 WHERE action = 'edit';
CREATE VIEW test.edits AS SELECT * FROM audit_logs WHERE entity_type = 'answer_text';
SELECT test.be(2);
INSERT INTO answers (id, question_id, body) VALUES (test.id(24), test.id(20), 'Take spelt');
UPDATE answers SET body = 'Take oats' WHERE id = test.id(24);
SELECT test.be(1);
INSERT INTO answers (id, question_id, body) VALUES (test.id(25), test.id(20), 'Take corn'), (test.id(26), test.id(20), 'Take rice');
SELECT test.be(3);
UPDATE answers SET body = CASE id WHEN test.id(25) THEN 'Ask Cleo Fenn' WHEN test.id(21) THEN 'Ben Marsh takes rye' ELSE 'Take wheat' END;
SELECT test.be('none');
SELECT test.equal(array_agg(metadata #>> '{old,body}' ORDER BY metadata ->> 'answer_id'), '{"Take rye, says Ben Marsh", Take oats, Take corn, Take rice}')
FROM test.edits WHERE (actor_id, actor_role, space_id) = (test.id(3), 'member', test.id(10));

DELETE FROM answers WHERE id = test.id(24);
DELETE FROM auth.users WHERE id = test.id(2);
SELECT test.equal(array_agg(metadata #>> '{old,body}' ORDER BY metadata ->> 'answer_id'), '{Take corn, Take rice, NULL, NULL}') FROM test.edits;
DELETE FROM auth.users WHERE id = test.id(3);
SELECT test.equal(array_agg(metadata #>> '{old,body}' ORDER BY metadata ->> 'answer_id'), '{Take rice, NULL, NULL, NULL}') FROM test.edits;
SELECT test.equal(count(*), 0, 'entries with a name') FROM audit_logs l WHERE l::text ~ 'Marsh|Fenn';
SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit('audit_logs');
SELECT test.equal(count(entity_id), 4, 'edits that still say which answer they changed') FROM audit_logs WHERE entity_type = 'answer';

-- A moderator cannot write an entry that her own erasure would take for an edit.
SELECT test.be(1);
SELECT test.fails($$SELECT log_staff_action('update', 'answer', test.id(4), test.id(10), jsonb_build_object('edited_author_id', test.id(1)))$$,
                  '23514', 'reserved');

-- An edited answer that has the moderator's id does not erase her when its author leaves.
SELECT test.be('none');
INSERT INTO auth.users (id) VALUES (test.id(77));
INSERT INTO answers (id, question_id, author_id, body) VALUES (test.id(1), test.id(20), test.id(77), 'Take millet');
SELECT test.be(1);
UPDATE answers SET body = 'Take barley' WHERE id = test.id(1);
SELECT test.be('none');
SELECT count(*) AS entries FROM audit_logs WHERE actor_id = test.id(1) \gset
DELETE FROM auth.users WHERE id = test.id(77);
SELECT test.equal(count(*), :entries, 'her entries') FROM audit_logs WHERE actor_id = test.id(1);
SELECT test.equal(count(*), 0, 'logged texts') FROM audit_logs WHERE metadata::text ~ 'millet';

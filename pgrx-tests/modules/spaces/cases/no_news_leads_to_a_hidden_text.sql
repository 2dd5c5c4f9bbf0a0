-- modules: spaces
-- slow
-- An answer and a comment are held for review. They are approved while the answer or question above
-- them is visible, quarantined or removed. Then the sender of a direct message is shadow-banned.
\ir ../../../support/consequences/space.sql
INSERT INTO automod_rules (space_id, rule_type) VALUES (test.id(10), 'first_post');
SELECT test.be(5);
INSERT INTO answers (question_id, body) VALUES (test.id(41), 'Yes.');
INSERT INTO comments (post_id, answer_id, body) VALUES (test.id(41), test.id(42), 'Why?');
SELECT test.be('none');
DELETE FROM automod_rules;
DELETE FROM notifications;
DELETE FROM webhook_deliveries;

-- Texts on a hidden text are approved, get a mention, or are accepted.
INSERT INTO test.things VALUES
    ('notifications', $$SELECT DISTINCT type FROM notifications WHERE payload ? 'post_id'$$),
    ('webhooks', $$SELECT event_type FROM webhook_deliveries WHERE event_type ~ '^(answer|comment)'$$);
INSERT INTO test.causes
SELECT 'SELECT test.be(1); ' || hiding || $$; SELECT resolve_report(report_id, 'dismissed') FROM report_cases;
    SELECT accept_answer(id) FROM answers WHERE author_id = test.id(5);
    SELECT test.be(3); UPDATE comments SET body = '<@' || test.id(4) || '>' WHERE id = test.id(43)$$, expected
FROM (VALUES
    ('SELECT', 'answer.accepted answer.comment comment.mention post.comment question.answer | answer.accepted answer.created comment.created'),
    ($$SELECT sanction_content('answer', test.id(42), 'quarantine', 'Spam')$$, 'answer.accepted question.answer | answer.accepted answer.created'),
    ($$SELECT sanction_content('post', test.id(41), 'removal', 'Spam')$$, '- | -')) AS hidings (hiding, expected);
CALL test.check_causes();

-- A shadow ban on the whole site hides direct messages. One in a space does not.
SELECT test.be(3), send_message(test.id(2), 'Buy this');
SELECT test.be(2), send_message(test.id(3), 'No');
SELECT test.be('none');
INSERT INTO test.things VALUES ('told', $$SELECT DISTINCT test.number(profile_id) FROM notifications WHERE type = 'message.received'$$);
INSERT INTO test.causes VALUES
    ($$SELECT sanction(test.id(3), 'shadow_ban', 'Spam')$$, '3'),
    ($$SELECT sanction(test.id(3), 'shadow_ban', 'Spam', test.id(10))$$, '2 3');
CALL test.check_causes();

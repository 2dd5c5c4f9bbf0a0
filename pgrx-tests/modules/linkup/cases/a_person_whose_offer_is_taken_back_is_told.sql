-- modules: linkup
-- A locked LinkUp grows to four places, so person 4 on its waitlist is offered one. After the
-- reminders are sent, it moves to another venue and shrinks to three.
\ir ../../../support/consequences/linkup.sql
SELECT accept_invite(test.invite(4));
SELECT lock_linkup(test.linkup(), 0);
UPDATE linkups SET max_size = 4;
UPDATE linkup_reminders SET status = 'sent', sent_at = now();
UPDATE linkups SET venue = '{"name": "Small cafe"}', max_size = 3;
SELECT test.equal(string_agg(reminder_type, ' ' ORDER BY reminder_type), 'moved place_canceled') FROM due_reminders(99) WHERE user_id = test.id(4);

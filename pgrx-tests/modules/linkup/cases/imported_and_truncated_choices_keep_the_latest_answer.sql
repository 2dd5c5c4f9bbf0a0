-- modules: linkup
-- The server imports a no from last week before a yes from last year.
\ir ../meetings.sql
INSERT INTO contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice, created_at) VALUES
    (test.id(2), test.id(801), test.id(802), false, now() - interval '1 week'),
    (test.id(1), test.id(801), test.id(802), true, now() - interval '1 year'),
    (test.id(1), test.id(802), test.id(801), true, now() - interval '1 year');
SELECT test.equal(test.contacts_of(802), '', 'the no is the latest answer');
SELECT test.say(3, 801, 802, true);
SELECT test.equal(test.contacts_of(802), '801', 'she says yes again');
TRUNCATE contact_exchange_choices;
SELECT test.equal(test.contacts_of(802), '', 'no yes is left');

-- Users can be deleted with their choices.
SELECT test.say(1, 803, 804, true), test.say(1, 804, 803, false);
SELECT delete_user(test.id(803));
DELETE FROM users WHERE id = test.id(803);
SELECT test.equal(count(*), 0, 'answers') FROM linkup_private.latest_answers WHERE test.id(803) IN (chooser_user_id, target_user_id);

-- An imported yes does not replace a newer no from before an adoption or update, after which latest_answers is empty.
SELECT test.say(1, 801, 802, true), test.say(1, 802, 801, true);
SELECT test.say(2, 801, 802, false);
DELETE FROM linkup_private.latest_answers;
INSERT INTO contact_exchange_choices (linkup_id, chooser_user_id, target_user_id, choice, created_at)
VALUES (test.id(3), test.id(801), test.id(802), true, now() - interval '1 year');
SELECT test.equal(test.contacts_of(802), '', 'her no holds after the import');

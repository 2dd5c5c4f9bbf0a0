-- release: 0.11.0
-- slow
-- Before the update, 801 said yes to three people at a first meeting. At a second one she said no
-- to 802, and her yes to 803 was deleted. User 804 has no privacy consent, and a place tomorrow.
\set modules linkup
\ir ../../../support/only_modules.sql
\ir ../meetings.sql
SELECT test.say(1, 801, n, true), test.say(1, n, 801, true) FROM generate_series(802, 804) n;
SELECT test.say(2, 801, 802, false), test.say(2, 801, 803, true), test.say(2, 803, 801, true);
DELETE FROM contact_exchange_choices WHERE (linkup_id, target_user_id) = (test.id(2), test.id(803));
SELECT test.plan(801, 804) AS tomorrow \gset
UPDATE users SET privacy_consent = false WHERE id = test.id(804);
SELECT test.equal(test.contacts_of(801), '802 803 804', 'before the update');

-- The hint of the warning is to record the consents.
\set said `psql -qXAt -c BEGIN -c 'UPDATE linkup.users SET privacy_consent = true' -c 'ALTER EXTENSION community_core UPDATE' -c ROLLBACK 2>&1`
SELECT test.holds(:'said' !~ 'ERROR|lack age_consent', :'said');
-- The update is refused until the owner has cancelled his place.
SELECT remove_from_linkups(test.id(804));
\set said `psql -qXAt -c 'ALTER EXTENSION community_core UPDATE' 2>&1`
SELECT test.equal(regexp_count(:'said', 'WARNING:  1 of the active users in linkup.users lack'), 1, :'said');
\connect
SET search_path = linkup;
SELECT test.equal(test.contacts_of(n), '', 'contacts of ' || n) FROM generate_series(801, 804) n;
SELECT expire_due();
SELECT test.equal(present_user_ids(:'tomorrow'), ARRAY[test.id(801)]);

UPDATE contact_exchange_choices SET choice = choice WHERE linkup_id = test.id(1);
SELECT test.equal(test.contacts_of(801), '', 'saving an old yes is no answer');
DELETE FROM contact_exchange_choices WHERE NOT choice;
SELECT test.equal(test.contacts_of(801), '', 'deleting a no is no yes');
SELECT test.say(3, 801, 802, true), test.say(3, 801, 803, true);
UPDATE users SET privacy_consent = true WHERE id = test.id(804);
SELECT test.equal(test.contacts_of(801), '802 803 804', 'all say yes again');

\ir ../contact_life.sql

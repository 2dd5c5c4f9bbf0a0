-- modules: linkup
-- User 801 has a contact, hosts one LinkUp and has a place in two others, when the server records
-- that she withdraws a consent.
\ir ../meetings.sql
SELECT test.say(1, 801, 802, true), test.say(1, 802, 801, true), test.say(1, 801, 803, true);
SELECT test.plan(801, 802) AS hosted, test.plan(802, 801) AS accepted, test.plan(803, 801) AS locked \gset
SELECT lock_linkup(:'locked', 0);
SELECT enqueue_sms(purpose, test.id(801), '+14155550801', purpose, '\x01', NULL, NULL) FROM unnest('{invite, reminder, otp}'::text[]) AS purpose;
SELECT test.be('service_role');
UPDATE users SET terms_consent = false WHERE id = test.id(801);

SELECT test.equal(state, 'canceled') FROM linkups WHERE id = :'hosted';
SELECT test.equal(present_user_ids(:'accepted'), ARRAY[test.id(802)]), test.equal(present_user_ids(:'locked'), ARRAY[test.id(803)]);
SELECT test.equal(array_agg(purpose), '{otp}', 'she can still sign in') FROM claim_sms_jobs(10);
SELECT test.equal(explainability #> '{filters,failed}', '["active"]') FROM invite_user(:'accepted', test.id(801), 'again');
SELECT test.fails('SELECT test.plan(801, 804)', '42501', 'active');
SELECT test.say(1, 803, 801, true);
SELECT test.equal(count(*), 1, 'no new exchange') FROM contact_exchanges;
SELECT test.be('service_role', test.id(802));
SELECT test.equal(count(*), 0, 'contacts that the server reads with his claims') FROM my_contacts;
SELECT test.equal(test.contacts_of(801), ''), test.equal(test.contacts_of(802), '');

-- A member who kept the row of the exchange gets no number with it.
SELECT e AS exchange FROM contact_exchanges e \gset
SELECT test.be(802);
SELECT test.equal(count(*), 0, 'numbers by a kept row') FROM users(:'exchange'::contact_exchanges);
SELECT test.be('none');

UPDATE users SET terms_consent = true WHERE id = test.id(801);
SELECT test.equal(test.contacts_of(802), '801', 'she consents again');
UPDATE users SET age_consent = false WHERE id = test.id(801);
SELECT test.holds(count(*) > 0, 'her export has her number') FROM community_core.export_person(test.id(801)) e WHERE e::text ~ '14155550801';
SELECT test.be(801);
SELECT test.holds(delete_user(test.id(801)));
SELECT test.be('none');
SELECT test.equal(count(*), 0, 'answers of an erased user') FROM linkup_private.latest_answers;

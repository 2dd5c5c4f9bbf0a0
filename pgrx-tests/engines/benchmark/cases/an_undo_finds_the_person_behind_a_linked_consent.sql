-- modules: none
-- slow
-- Consents reference the profile, and a ban concerns two users. Profile 7 belongs to user 34, and user 7 keeps consenting.
\ir ../shop.sql
\ir ../../../undo/offers.sql
ALTER TABLE consents ADD id serial PRIMARY KEY;
ALTER TABLE bans ADD id serial PRIMARY KEY;
SELECT define($$
    SELECT u.id, salary AS amount, 1 AS place, EXISTS (SELECT FROM consents WHERE profile_id = p.id AND NOT is_revoked)
           AND NOT EXISTS (SELECT FROM bans WHERE user_id = u.id) AND NOT EXISTS (SELECT FROM bans WHERE moderator_id = u.id) AND shares AS agrees
    FROM users u JOIN profiles p ON p.user_id = u.id$$);
SELECT publish(), audit_tables();
SELECT set_option('consents', 'record', 'changes');

CALL mistake('34', 'UPDATE consents SET is_revoked = true WHERE profile_id = 7');
SELECT test.holds(state = '55000' AND offer IS NULL, 'the person''s own withdrawal gets no offer') FROM refusal(undo());
UPDATE consents SET is_revoked = false;

CALL mistake('7', 'UPDATE consents SET is_revoked = true WHERE profile_id = 7');
SELECT test.equal(offer, '{1 consent}') FROM refusal(undo());
SELECT undo('{1 consent}') \gexec
SELECT test.equal(count(*), 40, 'consents after the confirmed undo') FROM per_person WHERE agrees;

-- The person changes her answer in another table after the mistake.
CALL mistake('job', 'DELETE FROM consents WHERE profile_id = 7');
UPDATE users SET shares = false WHERE id = 34;
UPDATE users SET shares = true WHERE id = 34;
SELECT test.holds(detail ~ 'consents: consent', detail) FROM refusal(undo('{1 consent}'));

CALL mistake('job', 'INSERT INTO bans VALUES (1, 2)');
SELECT test.equal(offer, '{2 consents}') FROM refusal(undo());

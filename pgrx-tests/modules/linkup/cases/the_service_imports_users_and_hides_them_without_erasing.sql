-- modules: linkup
-- The service inserts users directly in states such as 'active'. They are soft-deleted and
-- restored, through users.deleted_at and through their accounts.
SET search_path = linkup;
CREATE FUNCTION test.import(n integer, changes jsonb DEFAULT '{}') RETURNS void LANGUAGE sql AS $$
    INSERT INTO users SELECT * FROM jsonb_populate_record(NULL::users, jsonb_build_object(
        'id', test.id(n), 'phone_e164', '+1415555010' || n, 'phone_hash', repeat(n::text, 64), 'first_name', 'Ada', 'last_name', 'Lind',
        'birthday', '1990-01-01', 'state', 'active', 'created_at', now(),
        'sms_consent', true, 'age_consent', true, 'terms_consent', true, 'privacy_consent', true) || changes)
$$;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be('service_role');
SELECT test.import(1), test.import(2, '{"state": "suspended"}');
INSERT INTO profiles (user_id, state) VALUES (test.id(1), 'complete_full');
SELECT test.fails(format('SELECT test.import(3, %L)', jsonb_build_object(consent || '_consent', false, 'state', state)), '23514', 'consent')
FROM unnest('{sms,age,terms,privacy}'::text[]) AS consent, unnest('{interviewing,active,suspended}'::text[]) AS state;
SELECT test.fails($$SELECT test.import(3, jsonb_build_object('birthday', current_date - 3650))$$, '23514', 'years old');
INSERT INTO auth_user_map SELECT id, id FROM users;

INSERT INTO magic_links (user_id, token_hash, purpose, expires_at) VALUES (test.id(1), md5(''), 'home', now() + '1 hour');
INSERT INTO safety_incidents (user_id, incident_type, severity, created_at) VALUES (test.id(1), 'rude', 1, now() - interval '2 years');
UPDATE users SET deleted_at = now() - interval '2 years' WHERE id = test.id(1);
SELECT test.equal(count(*), 0, 'magic links usable by the hidden user') FROM consume_magic_link(md5(''), 'home');
SELECT test.be(1);
SELECT test.equal(count(*), 0, 'profiles that the hidden user sees') FROM profiles;
SELECT test.be('none');
SELECT test.equal(sum(rows), 0, 'no retention policy takes the user for erased') FROM community_core.retention_due();
UPDATE users SET deleted_at = NULL;
SELECT test.be(1);
SELECT test.equal((SELECT u.first_name || ' ' || p.state FROM users u, profiles p), 'Ada complete_full');

-- The user follows a soft deletion of the account, and its end.
SELECT test.be('none');
UPDATE auth.users SET deleted_at = now();
SELECT test.equal(count(deleted_at), 2, 'hidden users') FROM users;
SELECT test.holds(delete_user(test.id(1)), 'a hidden user can still be erased');
UPDATE auth.users SET deleted_at = NULL;
SELECT test.equal(array_agg(id), ARRAY[test.id(1)]) FROM users WHERE deleted_at IS NOT NULL;
SELECT test.equal(sum(rows), 1, 'rows due for retention after the erasure') FROM community_core.retention_due();

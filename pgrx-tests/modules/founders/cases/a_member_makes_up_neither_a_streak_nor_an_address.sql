-- modules: founders
-- A member records backdated check-ins and tries to lift checkin_days_back. Then consents are
-- logged with a forged X-Forwarded-For header, behind zero, one and two trusted proxies.
SET search_path = founders;
INSERT INTO auth.users (id) VALUES (test.id(1));
SET community_core.checkin_days_back = -1;
SELECT test.be(1);
SELECT test.equal(total_checkins, 1, 'a superuser can lift the limit') FROM record_checkin(current_date - 1000);

-- A new session has not loaded the library, so PostgreSQL takes the member's SET for the moment.
\connect
SET search_path = founders;
SELECT test.be(1);
SET community_core.checkin_days_back = -1;
SELECT (now() AT TIME ZONE 'Etc/GMT+12')::date - 1 AS yesterday \gset
SELECT test.fails(format('SELECT record_checkin(%L::date - 1)', :'yesterday'), '22023', 'checkin_days_back is 1');
SELECT test.fails('SET community_core.checkin_days_back = -1', '42501');
SELECT test.equal(total_checkins, 2, 'check-ins recorded') FROM record_checkin(:'yesterday');

SELECT test.be('none');
CREATE FUNCTION test.logged_address(proxies text) RETURNS text LANGUAGE sql AS $$
    SELECT set_config('community_core.trusted_proxies', proxies, true);
    INSERT INTO consent_preferences (user_id, category, text_version) VALUES (test.id(1), 'messaging', proxies)
    ON CONFLICT (user_id, category) DO UPDATE SET text_version = proxies;
    SELECT ip_address FROM consent_audit_log WHERE text_version = proxies;
$$;
SELECT set_config('request.headers', json_build_object(
    'x-forwarded-for', repeat('192.0.2.66, ', 100) || '192.0.2.2, 192.0.2.1', 'x-real-ip', '192.0.2.66')::text, false);
SELECT test.equal(test.logged_address('0'), NULL), test.equal(test.logged_address('1'), '192.0.2.1'), test.equal(test.logged_address('2'), '192.0.2.2');

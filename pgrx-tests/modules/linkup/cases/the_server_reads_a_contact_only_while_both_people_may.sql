-- modules: linkup
-- Users 801 and 802 have exchanged contacts. The server asks for the contact without their claims.
\ir ../meetings.sql
SELECT test.say(1, 801, 802, true), test.say(1, 802, 801, true);
CREATE FUNCTION test.numbers_after(change text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
    numbers bigint;
BEGIN
    EXECUTE change;
    PERFORM test.be('service_role');
    SELECT count(u.phone_e164) INTO numbers FROM contact_exchanges e, users(e) u;
    RAISE SQLSTATE 'UNDO0';
EXCEPTION WHEN SQLSTATE 'UNDO0' THEN
    RETURN numbers;
END $$;

SELECT test.equal(test.numbers_after('SELECT'), 1, 'numbers while both say yes');
SELECT test.equal(test.numbers_after(change), 0, change)
FROM (VALUES (801, 802), (802, 801)) AS pair (one, other), unnest(ARRAY[
    format('SELECT test.say(1, %s, %s, false)', one, other),
    format('SELECT test.say(2, %s, %s, false)', one, other),
    format('INSERT INTO user_blocks (blocker_user_id, blocked_user_id) VALUES (test.id(%s), test.id(%s))', one, other),
    format('UPDATE users SET privacy_consent = false WHERE id = test.id(%s)', one),
    format('UPDATE users SET state = ''suspended'' WHERE id = test.id(%s)', one),
    format('UPDATE users SET deleted_at = now() WHERE id = test.id(%s)', one)]) AS change;

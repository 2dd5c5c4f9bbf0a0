-- modules: linkup
-- slow
-- User 1 hosts, 2 has the last place, 3 waits and 4 has not answered. They are blocked, turn out to
-- be minors or leave, and some of their LinkUps are then cancelled.
\ir ../../../support/consequences/linkup.sql
\ir ../../../support/race.sql
CREATE FUNCTION test.block(blocker integer, blocked integer) RETURNS text RETURN format(
    $$SELECT test.be(%s); INSERT INTO user_blocks (blocked_user_id) VALUES (test.id(%s)); SELECT test.be('none'); $$, blocker, blocked);
CREATE FUNCTION test.minor(n integer) RETURNS text RETURN format(
    $$UPDATE users SET birthday = now() - interval '15 years' WHERE id = test.id(%s); $$, n);
CREATE FUNCTION test.reads(n integer) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    reads boolean;
BEGIN
    PERFORM test.be(n);
    reads := EXISTS (TABLE linkups);
    PERFORM test.be('none');
    RETURN reads;
END $$;
\set lock 'SELECT lock_linkup(test.linkup(), 0); '
\set over 'UPDATE linkups SET event_time = now(); '
\set cancel 'SELECT test.be(1); SELECT cancel(test.linkup()); '

INSERT INTO test.things VALUES
    ('readers', 'SELECT n FROM generate_series(1, 6) n WHERE test.reads(n)'),
    ('present', 'SELECT test.number(unnest(present_user_ids(test.linkup())))'),
    ('told', $$SELECT test.number(user_id) FROM linkup_reminders WHERE status = 'pending' AND reminder_type IN ('place_canceled', 'waitlist_closed')$$),
    ('warnings', 'SELECT detail FROM check_safety_rules()');
INSERT INTO test.causes VALUES
    (test.block(1, 2), '1 3 4 | 1 3 | 2 | -'),
    (test.block(1, 3), '1 2 4 | 1 2 | 3 | -'),
    (test.block(1, 4), '1 2 3 | 1 2 | - | -'),
    (test.block(3, 2), '1 2 3 4 | 1 2 | - | -'),
    (:'lock' || test.block(1, 2), '1 3 | 1 | 2 | -'),
    (:'lock' || test.block(1, 3), '1 2 | 1 2 | 3 | -'),
    (:'lock' || :'over' || test.block(1, 2), '1 2 3 | 1 2 | - | -'),
    (:'lock' || :'over' || test.block(1, 2) || $$UPDATE linkups SET event_time = now() + '1 day'$$, '1 3 | 1 | 2 | -'),
    (test.minor(2), '1 3 4 | 1 3 | - | -'),
    (:'lock' || test.minor(2), '1 3 | 1 | - | -'),
    (:'lock' || test.minor(1), '1 2 | - | 3 | -'),
    ($$UPDATE users SET birthday = '1991-01-01'$$, '1 2 3 4 | 1 2 | - | -'),
    (test.minor(6) || $$SELECT invite_user(test.linkup(), test.id(6), 'six')$$, '1 2 3 4 | 1 2 | - | -'),
    ($$UPDATE users SET state = 'suspended' WHERE id = test.id(6); $$ || test.minor(6) || $$UPDATE users SET state = 'active';
       SELECT create_linkup(test.id(6), test.id(9), '{"activity_key": "tea"}', 'tea')$$, '42501'),
    (:'lock' || :'cancel', '1 2 | - | 3 | -'),
    (:'lock' || 'SELECT decline_invite(test.invite(2)); ' || :'cancel', '1 | - | 3 | -'),
    (:'lock' || test.block(1, 2) || 'SELECT accept_invite(test.invite(3)); ' || :'cancel', '1 3 | - | - | -'),
    (:'lock' || :'cancel' || $$SELECT test.be('none'); DELETE FROM domain_events$$, '1 2 | - | 3 | -'),
    (:'lock' || :'over' || :'cancel', '23514'),
    (:'lock' || :'over' || $$SELECT test.be('service_role'); SELECT cancel(test.linkup())$$, '1 2 | - | 3 | -');
CALL test.check_causes();

\set blocking 'INSERT INTO linkup.user_blocks (blocker_user_id, blocked_user_id) VALUES (test.id(1), test.id(6))'
\set inviting 'SELECT linkup.invite_user(test.linkup(), test.id(6), gen_random_uuid()::text)'
CALL test.race(:'inviting', :'blocking');
SELECT test.holds(NOT test.reads(6), 'the block has waited for the invite');
DELETE FROM user_blocks;
CALL test.race(:'blocking', :'inviting');
SELECT test.holds(NOT test.reads(6), 'the invite has waited for the block');
-- The block waits for the LinkUp before it locks a user, so the two do not deadlock.
DELETE FROM user_blocks;
CALL test.race('SELECT FROM linkups FOR NO KEY UPDATE', replace(:'blocking', '(6)', '(2)'), :'lock');
SELECT test.equal(error, NULL), test.holds(NOT test.reads(2), 'the block has followed the lock') FROM test.other;

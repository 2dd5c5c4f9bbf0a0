-- modules: linkup
-- The initiator or a participant of a full LinkUp with a waitlist is soft-deleted, in auth.users or
-- in linkup.users. This happens before and after the LinkUp is locked.
\ir ../../../support/consequences/linkup.sql
\set lock 'SELECT lock_linkup(test.linkup(), 0); '
INSERT INTO test.things VALUES
    ('state', 'SELECT state FROM linkups'),
    ('accepted', $$SELECT test.number(invited_user_id) FROM linkup_invites WHERE state = 'accepted'$$),
    ('reminders', 'SELECT reminder_type FROM due_reminders(99)');
INSERT INTO test.causes
SELECT earlier || format(deletion, test.id(person)), expected
FROM (VALUES
    ('UPDATE auth.users SET deleted_at = now() WHERE id = %L'),
    ('UPDATE users SET deleted_at = now() WHERE id = %L'),
    ('SET session_replication_role = replica; UPDATE users SET deleted_at = now() WHERE id = %L;
      RESET session_replication_role; SELECT expire_due()')) AS ways (deletion), (VALUES
    ('', 1, 'canceled | - | canceled waitlist_closed'),
    (:'lock', 1, 'canceled | - | canceled waitlist_closed'),
    ('', 2, 'broadcasting | 3 | moved_up'),
    (:'lock', 2, 'locked | - | participant_left place_offered'),
    (:'lock' || 'UPDATE linkups SET event_time = now(); ', 1, 'locked | 2 | -')) AS stories (earlier, person, expected);
CALL test.check_causes();

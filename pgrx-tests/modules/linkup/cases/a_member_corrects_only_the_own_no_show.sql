-- modules: linkup
-- User 2 was expected at a meeting that is over. The server and the user record the attendance in various orders.
\ir ../../../support/consequences/linkup.sql
SELECT lock_linkup(test.linkup(), 0);
UPDATE linkups SET event_time = now();
CREATE FUNCTION test.says(answer text, role text DEFAULT 'authenticated') RETURNS text RETURN format(
    $$SELECT test.be(%L, test.id(2));
      INSERT INTO linkup_outcomes (linkup_id, user_id, attendance_response) VALUES (test.linkup(), test.id(2), %L)
      ON CONFLICT (linkup_id, user_id) DO UPDATE SET attendance_response = excluded.attendance_response; $$, role, answer);
\set recorded 'SELECT test.be(''service_role''); UPDATE linkup_participants SET status = ''no_show''; '

INSERT INTO test.things VALUES ('status', 'SELECT status FROM linkup_participants WHERE user_id = test.id(2)');
INSERT INTO test.causes VALUES
    (:'recorded' || test.says('attended'), 'no_show'),
    (:'recorded' || test.says('attended', 'service_role'), 'no_show'),
    (:'recorded' || test.says('no_show') || test.says('attended'), 'no_show'),
    (test.says('no_show') || :'recorded' || test.says('attended'), 'no_show'),
    (test.says('attended') || :'recorded' || test.says('attended'), 'no_show'),
    (test.says('no_show', 'service_role') || test.says('attended'), 'no_show'),
    (test.says('no_show') || test.says('no_show', 'service_role') || test.says('attended'), 'no_show'),
    (test.says('no_show', 'service_role') || test.says('attended', 'service_role'), 'attended'),
    (test.says('no_show') || test.says('unsure') || test.says('attended'), 'attended');
CALL test.check_causes();

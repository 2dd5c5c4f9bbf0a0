-- modules: linkup
-- User 2 gets strikes that are dated after the transaction's start, and a second hold after the first has ended.
\ir ../../../support/consequences/linkup.sql
\ir ../../../support/race.sql
CREATE FUNCTION test.strike(points integer, start text) RETURNS text RETURN format(
    $$INSERT INTO linkup.user_strikes (user_id, strike_type, points, window_start, window_end)
      VALUES (test.id(2), 'rude', %s, %s, now() + '1 year'); $$, points, start);
\set first 'INSERT INTO safety_holds (user_id, state, applied_at, expires_at) VALUES (test.id(2), ''soft_hold'', now() - interval ''9 days'', now() - interval ''1 day''); '
\set hard 'INSERT INTO safety_holds (user_id, state, applied_at, cleared_at) VALUES (test.id(2), ''hard_hold'', now() - interval ''9 days'', now()); '
\set released :first 'SELECT release_expired_holds(); '
\set cleared :first 'UPDATE safety_holds SET expires_at = now() + ''1 day''; UPDATE safety_holds SET cleared_at = now(); '

INSERT INTO test.things VALUES ('hold', 'SELECT state FROM safety_holds WHERE is_on_hold(user_id)'),
                               ('warnings', 'SELECT detail FROM check_safety_rules()');
INSERT INTO test.causes VALUES
    (test.strike(6, 'clock_timestamp()'), 'hard_hold | -'),
    (test.strike(3, $$clock_timestamp() + '50 s'$$) || test.strike(3, 'now()'), 'hard_hold | -'),
    (test.strike(6, $$clock_timestamp() + '70 s'$$), '23514'),
    (test.strike(0, $$now() + '1 day'$$), '23514'),
    (test.strike(1, 'now()') || $$UPDATE user_strikes SET window_start = now() + '1 day'$$, '23514'),
    (test.strike(6, 'clock_timestamp()') || 'DELETE FROM safety_holds', '- | -'),
    (test.strike(6, 'clock_timestamp()') || $$UPDATE safety_holds SET state = 'soft_hold'$$, 'soft_hold | -'),
    (:'released' || $$UPDATE safety_holds SET state = 'hard_hold', applied_at = now(), expires_at = now() + '1 day'$$, 'hard_hold | -'),
    (:'released' || $$UPDATE safety_holds SET state = 'soft_hold'$$, 'soft_hold | -'),
    (:'first' || $$UPDATE safety_holds SET state = 'hard_hold'$$, 'hard_hold | -'),
    (:'first' || $$UPDATE safety_holds SET state = state, reason = 'late'$$, 'soft_hold | -'),
    (:'first' || $$UPDATE safety_holds SET state = state, expires_at = expires_at, reason = 'late'$$, '- | -'),
    (:'released' || $$UPDATE safety_holds SET state = 'soft_hold', cleared_at = NULL$$, '23514'),
    (:'released' || $$UPDATE safety_holds SET state = 'soft_hold', cleared_at = NULL, expires_at = NULL$$, 'soft_hold | -'),
    (:'released' || $$UPDATE safety_holds SET state = 'soft_hold', cleared_at = NULL, applied_at = now()$$, 'soft_hold | -'),
    (:'hard' || $$UPDATE safety_holds SET state = 'soft_hold'$$, 'soft_hold | -'),
    (:'hard' || $$UPDATE safety_holds SET state = 'soft_hold', cleared_at = now() + '1 s'$$, '- | -'),
    (:'hard' || $$UPDATE safety_holds SET state = 'soft_hold', expires_at = now() + '1 day'$$, 'soft_hold | -'),
    (:'cleared' || $$UPDATE safety_holds SET applied_at = now()$$, '23514'),
    (:'cleared' || $$UPDATE safety_holds SET state = state, reason = 'a mistake'$$, '- | -');
CALL test.check_causes();

-- The other session begins later, but commits first.
BEGIN;
SELECT test.dblink_exec('other', test.strike(3, 'now()'));
SELECT test.strike(3, 'now()') \gexec
COMMIT;
SELECT test.equal(state, 'hard_hold') FROM safety_holds;

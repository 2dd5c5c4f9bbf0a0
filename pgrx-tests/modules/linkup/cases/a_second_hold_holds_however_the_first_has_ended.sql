-- modules: linkup
-- slow
-- The hard hold of user 2 ends in each possible way. Each way to write a second hold then takes effect, and no
-- other write revives the first.
\ir ../../../support/consequences/linkup.sql
\set hold 'INSERT INTO safety_holds (user_id, state, reason) VALUES (test.id(2), ''hard_hold'', ''first''); '
CREATE TABLE test.ends AS SELECT unnest(ARRAY[
    :'hold' || $$UPDATE safety_holds SET cleared_at = now() - interval '1 day'$$,
    :'hold' || $$UPDATE safety_holds SET state = 'none'$$,
    :'hold' || $$UPDATE safety_holds SET expires_at = now() - interval '1 day'$$,
    :'hold' || $$UPDATE safety_holds SET expires_at = now() - interval '1 day'; SELECT release_expired_holds(now() - interval '1 hour')$$,
    $$INSERT INTO safety_holds (user_id, state, reason, cleared_at) VALUES (test.id(2), 'hard_hold', 'first', now() - interval '1 day')$$,
    -- An adopted table and an earlier release have such rows.
    $$SET LOCAL session_replication_role = replica;
      INSERT INTO safety_holds (user_id, state, reason, cleared_at) VALUES (test.id(2), 'hard_hold', 'first', now() - interval '1 day');
      SET LOCAL session_replication_role = origin$$]) || $$; SELECT test.be('service_role'); $$ AS statements;
\set upsert 'INSERT INTO safety_holds (user_id, state, reason, applied_at) VALUES (test.id(2), ''hard_hold'', ''second'', now()) ON CONFLICT (user_id) DO UPDATE SET '
\set whole 'applied_at = applied_at, expires_at = expires_at, cleared_at = cleared_at'

INSERT INTO test.things VALUES ('hold', 'SELECT state FROM safety_holds WHERE is_on_hold(user_id)');
INSERT INTO test.causes SELECT e.statements || w.statement, w.expected FROM test.ends e, (VALUES
    ($$UPDATE safety_holds SET state = 'hard_hold'$$, 'hard_hold'),
    ($$UPDATE safety_holds SET state = 'soft_hold'$$, 'soft_hold'),
    ($$UPDATE safety_holds SET state = 'hard_hold', expires_at = NULL$$, 'hard_hold'),
    ($$UPDATE safety_holds SET state = 'hard_hold', expires_at = now() + '1 day'$$, 'hard_hold'),
    ($$UPDATE safety_holds SET state = 'hard_hold', applied_at = now(), expires_at = expires_at, cleared_at = cleared_at$$, 'hard_hold'),
    ($$UPDATE safety_holds SET state = 'hard_hold', applied_at = applied_at, expires_at = now() + '1 day', cleared_at = cleared_at$$, 'hard_hold'),
    ($$UPDATE safety_holds SET state = 'soft_hold', reason = 'second', $$ || :'whole', 'soft_hold'),
    (:'upsert' || 'state = excluded.state, reason = excluded.reason', 'hard_hold'),
    (:'upsert' || 'state = excluded.state, reason = excluded.reason, applied_at = excluded.applied_at', 'hard_hold'),
    (:'upsert' || '(state, applied_at, expires_at, cleared_at) = (excluded.state, excluded.applied_at, NULL, NULL)', 'hard_hold'),
    ($$INSERT INTO user_strikes (user_id, strike_type, points, window_start, window_end)
       VALUES (test.id(2), 'rude', 6, now(), now() + '1 year')$$, 'hard_hold'),
    ($$UPDATE safety_holds SET reason = 'a mistake'$$, '-'),
    ($$UPDATE safety_holds SET state = state, $$ || :'whole', '-'),
    ($$UPDATE safety_holds SET state = state, reason = 'a mistake', $$ || :'whole', '-')) AS w (statement, expected);
CALL test.check_causes();

\set lifted :hold 'UPDATE safety_holds SET cleared_at = now() - interval ''1 day''; '
\set import 'INSERT INTO safety_holds (user_id, state, cleared_at) VALUES (test.id(2), ''hard_hold'', now()) ON CONFLICT (user_id) DO UPDATE SET state = excluded.state, cleared_at = excluded.cleared_at; '
INSERT INTO test.things VALUES ('state', 'SELECT state FROM safety_holds'), ('on hold', 'SELECT is_on_hold(test.id(2))');
INSERT INTO test.causes VALUES
    (:'lifted', 'none | false'),
    (:'import' || :'import', 'none | false'),
    (:'lifted' || $$UPDATE safety_holds SET state = 'hard_hold', reason = 'second', $$ || :'whole', 'hard_hold | true'),
    (:'lifted' || $$UPDATE safety_holds SET state = 'hard_hold', $$ || :'whole', '23514'),
    (:'lifted' || $$UPDATE safety_holds SET cleared_at = NULL$$, '23514'),
    (:'lifted' || $$UPDATE safety_holds SET cleared_at = NULL, reason = 'second'$$, '23514'),
    (:'lifted' || $$UPDATE safety_holds SET state = state, cleared_at = NULL, reason = 'second', expires_at = now() + '1 day'$$, '23514'),
    (:'lifted' || $$UPDATE safety_holds SET state = 'none', cleared_at = NULL, reason = NULL$$, 'none | false'),
    (:'lifted' || $$UPDATE safety_holds SET applied_at = now()$$, '23514');
CALL test.check_causes();

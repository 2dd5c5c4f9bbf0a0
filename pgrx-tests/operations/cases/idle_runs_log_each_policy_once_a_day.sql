-- modules: none
CREATE TABLE visits (id int PRIMARY KEY, seen_at timestamptz NOT NULL);
SELECT community_core.create_retention_policy('visits', 'seen_at', '30 days', 'delete');
CREATE VIEW entries AS SELECT string_agg(rows::text, ' ' ORDER BY logged_at) FROM retention_log;
SELECT 'CALL community_core.maintain()' FROM generate_series(1, 3) \gexec
CALL community_core.apply_retention();
SELECT test.equal((TABLE entries), '0', 'four idle runs');

INSERT INTO visits VALUES (1, now() - interval '1 year');
CALL community_core.maintain();
SELECT test.equal((TABLE entries), '0 1', 'work is always logged');

-- The idle entry is found behind many others, too.
INSERT INTO retention_log (run_id, table_name, policy, cutoff, rows) SELECT test.id(n), 'other', 'other', now(), 1 FROM generate_series(1, 2000) n;
CALL community_core.apply_retention(now => now() + interval '23 hours');
SELECT test.equal(count(*), 1) FROM retention_log WHERE rows = 0;
CALL community_core.apply_retention(now => now() + interval '25 hours');
SELECT test.equal(count(*), 2, 'the next day') FROM retention_log WHERE rows = 0;

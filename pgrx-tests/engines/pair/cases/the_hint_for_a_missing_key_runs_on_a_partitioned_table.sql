-- modules: none
-- The table games is partitioned by season, and has a canonical pair but no unique key. The hint of
-- status() is run.
CREATE TABLE games (a int, b int, season int) PARTITION BY LIST (season);
SELECT community_core.create_canonical_pair('games', 'a', 'b');
SELECT hint FROM community_core.status() WHERE check_name = 'attachment' AND level <> 'ok' \gexec
SELECT test.equal(min(pg_get_constraintdef(oid)), 'UNIQUE (a, b, season)') FROM pg_constraint WHERE conrelid = 'games'::regclass AND contype = 'u';

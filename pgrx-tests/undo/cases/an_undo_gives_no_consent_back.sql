-- modules: none
-- slow
-- The consents of a benchmark and the answers of a mutual choice are audited. People withdraw them,
-- and the owner tries to undo the withdrawals.
\ir ../undoing.sql
CREATE TABLE staff (id bigint PRIMARY KEY, pay int, bio text);
CREATE TABLE consents (id serial PRIMARY KEY, user_id bigint, category text DEFAULT 'benchmarks', enabled boolean, remark text);
INSERT INTO staff SELECT n, 10 * n FROM generate_series(1, 5) n;
INSERT INTO consents (user_id, enabled) SELECT id, true FROM staff;
SELECT create_benchmark('public.figures', 'SELECT s.id AS subject, pay AS value, now() AS observed_at, 1 AS team FROM staff s',
                        dimensions => '{team}', consent => 'consents', watch => '{"staff": "id"}', minimum => 0, maximum => 100);
CREATE TABLE choices (event int, chooser int, target int, yes boolean NOT NULL, PRIMARY KEY (event, chooser, target));
CREATE TABLE matches (id serial PRIMARY KEY, event int NOT NULL, a int, b int, UNIQUE (event, a, b));
SELECT create_canonical_pair('matches', 'a', 'b'), create_mutual_choice('choices', '{event}', 'chooser', 'target', 'yes', 'matches');
SELECT audit_changes(target), set_option(target, 'record', 'changes') FROM unnest('{staff, consents, choices}'::regclass[]) target;
BEGIN;
UPDATE staff SET bio = 'rude' WHERE id = 1;
UPDATE consents SET enabled = false, remark = 'rude' WHERE id = 1;
COMMIT;
SELECT test.fails(undo(), '55000', '1 consent');
SELECT test.fails($$SELECT restore_row('consents', '1', '2', before => true)$$, '55000', 'a person would consent');
SELECT test.equal(restore_row('staff', '1', '1', before => true) -> 'bio', 'null');
SELECT test.equal(restore_row('consents', '1', '2', '{"enabled": false}', true) -> 'remark', 'null');
DELETE FROM consents WHERE id = 2;
SELECT test.fails(undo(), '55000', '1 consent');
INSERT INTO consents (user_id, enabled) VALUES (3, false);
SELECT test.fails(undo(), '55000', '1 consent');
UPDATE consents SET enabled = true, remark = 'all' WHERE id IN (1, 4);
SELECT undo() \gexec
SELECT test.equal(array_agg(enabled ORDER BY id), '{f, t}', 'an undo may end a consent, or keep one') FROM consents WHERE id IN (1, 4);

INSERT INTO choices VALUES (1, 4, 9, true);
DELETE FROM choices;
SELECT undo() \gset
INSERT INTO choices VALUES (1, 9, 4, true);
SELECT test.fails(:'undo', '55000', '1 consent|withdrawal of consent');
SELECT test.equal(count(*), 0, 'matches') FROM matches;

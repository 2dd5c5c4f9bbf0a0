-- modules: none
-- Three tables with row triggers get an inheritance child, first without the feature and then with it.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE features (name text, call text);
INSERT INTO features VALUES
    ('guarded', $$SELECT protect_columns('%s', immutable => '{name}')$$),
    ('ruled', $$SELECT create_value_rules('%s', '{"name": "text 20"}')$$),
    ('paired', $$SELECT create_canonical_pair('%s', 'a', 'b')$$);
SELECT format('CREATE TABLE %s (a int, b int, name text, UNIQUE (a, b))', name), format(call, name) FROM features \gexec

SELECT format('CREATE TABLE old_%s () INHERITS (%1$s)', name) AS statement FROM features WHERE name = 'guarded' \gset
\set said `psql -qX -c :'statement' 2>&1`
SELECT test.holds(:'said' ~ 'ERROR.*would bypass.*same call for public.old_guarded', :'said');
SELECT string_agg(format('CREATE TABLE old_%s (LIKE %1$s INCLUDING ALL); ALTER TABLE old_%1$s INHERIT %1$s;', name), ' COMMIT; ') AS statement
FROM features \gset
\set said `printf '%s\n' :'statement' | psql -qX 2>&1`
SELECT test.equal(count(*), 3, :'said') FROM regexp_matches(:'said', 'ERROR', 'g');
SELECT test.equal(count(*), 0, 'children') FROM pg_inherits;

BEGIN;
SELECT format('ALTER TABLE old_%s INHERIT %1$s', name), format(call, 'old_' || name) FROM features \gexec
COMMIT;
INSERT INTO old_paired VALUES (2, 1);
SELECT test.equal((a, b)::text, '(1,2)') FROM paired;
SELECT test.fails($$INSERT INTO old_ruled (name) VALUES (repeat('x', 21))$$, '23514');
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE check_name = 'attachment';

SET community_core.follow_ddl = off;
CREATE TABLE earlier () INHERITS (guarded);
\set said `psql -qX -c 'CREATE TABLE later () INHERITS (guarded)' 2>&1`
SELECT test.holds(:'said' ~ 'same call for public.later', :'said');

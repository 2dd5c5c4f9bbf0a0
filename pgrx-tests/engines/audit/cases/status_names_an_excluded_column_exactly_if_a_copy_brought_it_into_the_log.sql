-- modules: none
-- slow
\ir ../warnings.sql
-- Random migrations replace an excluded column. Its copy is excluded only if the name reveals it.
-- The model searches the log for its value.
SELECT setseed(0.7);
CREATE TEMP TABLE steps AS
SELECT life, place, replace(replace(statement, '@', 't' || life), 'illness_new', CASE WHEN life > 4 THEN 'diagnosis' ELSE 'illness_new' END) AS statement
FROM generate_series(1, 12) life, LATERAL (VALUES
    (1, 1, $$CREATE TABLE @ (id int PRIMARY KEY, of_@ int, illness text); SELECT audit_tables(exclude => '{@.illness}')$$),
    (2, 1, $$INSERT INTO @ VALUES (1, 1, 'hush'); ALTER TABLE @ ADD illness_new text$$),
    (3, 0.3, $$SELECT audit_tables('{@}')$$),
    (4, 0.5, $$INSERT INTO @ VALUES (2, 2, 'hush')$$),
    (5, 0.8, $$UPDATE @ SET illness_new = illness$$),
    (6, 0.3, $$SELECT audit_tables('{@}')$$),
    (7, 1, $$ALTER TABLE @ RENAME illness_new TO next$$),
    (8, 1, CASE life % 2 WHEN 0 THEN 'ALTER TABLE @ DROP illness' ELSE 'ALTER TABLE @ RENAME illness TO retired' END
           || '; ALTER TABLE @ RENAME next TO illness; ALTER TABLE @ ADD later int'),
    (9, 0.4, $$ALTER TABLE @ RENAME illness TO finding$$),
    (10, 0.4, $$SELECT stop_audit_changes('@'); SELECT audit_tables('{@}')$$),
    (11, 0.4, $$SELECT audit_changes('@')$$),
    (12, 0.4, $$SELECT audit_tables('{@}', exclude => '{@.later}')$$),
    (13, 1, $$DELETE FROM @$$)) AS step (place, chance, statement)
WHERE random() < chance;
SELECT statement FROM steps ORDER BY life, place \gexec
CREATE VIEW leaks AS SELECT DISTINCT 'public.' || table_name AS object FROM public_audit.audit_log l WHERE l::text ~ 'hush';
SELECT test.holds(count(*) BETWEEN 3 AND 9, 'both outcomes occur') FROM leaks;
SELECT hint FROM test.warnings \gexec
SELECT test.equal(test.warned(), string_agg('warn audit_exclusion ' || object, ', ' ORDER BY object COLLATE "C")) FROM leaks;
CREATE TEMP TABLE chosen AS SELECT array_agg(a::text) AS choices FROM audit_tables() a;
SELECT test.offered(hint, 'audit_changes') FROM test.warnings \gexec
SELECT test.equal(test.warned(), NULL);
SELECT test.equal(array_agg(a::text), (TABLE chosen), 'the hint keeps the exclusions') FROM audit_tables() a;

-- A recorded table with other columns takes the name.
CREATE TABLE successor (id int PRIMARY KEY, illness text);
SELECT audit_tables();
INSERT INTO successor VALUES (1, 'hush');
DROP TABLE t1;
ALTER TABLE successor RENAME TO t1;
SELECT test.equal(excluded, '{illness}') FROM audit_tables('{t1}');
SELECT test.equal(test.warned(), 'warn audit_exclusion public.t1');
ALTER TABLE t1 DROP illness;
SELECT test.equal(test.warned(), 'warn audit_exclusion public.t1', 'the values stay when the column goes');
SELECT test.offered(hint, 'audit_changes') FROM test.warnings \gexec

-- A rollup is excluded, and is no secret.
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (post int PRIMARY KEY REFERENCES posts);
SELECT create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT audit_tables();
ALTER TABLE posts ADD wider bigint NOT NULL DEFAULT 0;
INSERT INTO posts VALUES (1);
ALTER TABLE posts DROP likes \; ALTER TABLE posts RENAME wider TO likes;
SELECT test.equal(test.warned(), NULL);

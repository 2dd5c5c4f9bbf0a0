-- modules: forum
-- slow
\ir ../access.sql
SET client_min_messages = error;
CREATE TABLE test.model AS SELECT test.add_own_columns('forum') AS name, false AS is_on;
CREATE TABLE test.of_module AS SELECT * FROM test.access('forum');
SELECT format('CALL test.disown(''forum'', %L)', array_agg(name)) FROM test.model \gexec
CREATE TABLE test.of_application AS SELECT * FROM test.access('forum');
SELECT community_core.install_module('forum');
CREATE VIEW test.wanted AS
TABLE test.of_application UNION SELECT a.* FROM test.of_module a JOIN test.model m ON m.name = 'forum.' || a.relation AND m.is_on
WHERE a.way !~ 'function (start|pause|resume|complete)_goal' OR (SELECT is_on FROM test.model WHERE name = 'forum.profiles');

SELECT setseed(0.71);
DO $$
DECLARE
    chosen text;
    value  text;
BEGIN
    FOR step IN 1..test.short_or_long(6, 12) LOOP
        IF step % 6 = 3 THEN
            PERFORM community_core.install_module('forum');
        ELSIF step % 6 = 0 THEN
            UPDATE community_state.module SET fingerprint = NULL;
            PERFORM test.equal(max(error), NULL) FROM community_core.migrate_modules();
        ELSE
            chosen := 'forum.' || ('{community_posts,user_goal_history,profiles,reports}'::text[])[1 + floor(4 * random())];
            UPDATE test.model SET is_on = NOT is_on WHERE name = chosen
            RETURNING CASE WHEN is_on THEN 'on' WHEN random() < 0.6 THEN 'off' END INTO STRICT value;
            PERFORM community_core.set_option(chosen::regclass, 'module_access', value);
        END IF;
        PERFORM test.equal(string_agg(relation || ' ' || way, ', '), NULL, 'step ' || step)
        FROM test.wanted w FULL JOIN test.access('forum') a USING (relation, way) WHERE w.way IS NULL OR a.way IS NULL;
        PERFORM test.equal(count(*), 0) FROM community_core.verify_module('forum');
        COMMIT;
    END LOOP;
END $$;

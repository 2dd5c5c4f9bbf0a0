-- modules: none
-- The database requires a consent and larger groups. Its copy from a template has neither setting.
SELECT 'CREATE ROLE settings_owner' WHERE to_regrole('settings_owner') IS NULL \gexec
\set original :DBNAME
\set copy :DBNAME _copy
ALTER DATABASE :"original" OWNER TO settings_owner;
ALTER DATABASE :"original" SET community_core.consent_gates = 'benchmarks, social_feed';
ALTER DATABASE :"original" SET community_core.min_k = 8;
ALTER DATABASE :"original" SET community_core.new_days = 7;
ALTER DATABASE :"original" SET community_core.side_schema = 'side';
SET community_core.linkup_minimum_age = 21;
CREATE VIEW test.lost AS SELECT * FROM community_core.status() WHERE check_name = 'setting_lost';
CREATE VIEW test.names AS SELECT string_agg(substr(object, 16), ' ' ORDER BY object) FROM test.lost;
CREATE VIEW test.remembered AS SELECT string_agg(substr(name, 16) || '=' || value, '; ' ORDER BY name) FROM community_state.setting;
GRANT SELECT ON test.lost, test.names TO settings_owner;

SET ROLE settings_owner;
CALL community_core.maintain();
RESET ROLE;
SELECT test.equal((TABLE test.remembered), 'consent_gates=benchmarks, social_feed; min_k=8; new_days=7',
                  'neither the value of a session nor a setting that every role can change');

ALTER DATABASE :"original" RESET community_core.new_days;
SELECT test.equal((TABLE test.names), NULL, 'a RESET in the original');
SELECT community_core.install_module('identity');
SELECT test.equal((TABLE test.remembered), 'consent_gates=benchmarks, social_feed; min_k=8');

\connect postgres
CREATE DATABASE :"copy" TEMPLATE :"original" OWNER settings_owner;
\connect :copy
SET ROLE settings_owner;
CALL community_core.maintain();
SELECT test.equal((TABLE test.names), 'consent_gates min_k', 'maintain() forgets nothing'),
       test.holds(bool_and(level = 'error' AND detail ~ :'original')) FROM test.lost;
RESET ROLE;
SET community_core.min_k = 8;
SELECT test.equal((TABLE test.names), 'consent_gates min_k', 'the value of one session protects no other');

SELECT hint FROM test.lost WHERE object ~ 'gates' \gexec
ALTER DATABASE :"copy" SET community_core.min_k = 5;
SELECT test.equal((TABLE test.names), NULL, 'any value ends the error');
\connect :copy
SELECT test.holds(community_core.consent_gated('social_feed'), 'the hint has restored the value');

-- A seeded history of the copy. In the model, only a setting of another database can be lost, and
-- it stays so until maintain() has seen a value.
CREATE TABLE test.model AS SELECT 'community_core.' || name AS name, false AS is_set, false AS is_foreign
FROM unnest('{new_days, trusted_proxies, linkup_minimum_age}'::text[]) AS name;
SELECT setseed(0.139);
DO $$
DECLARE
    chosen text;
    dice integer;
BEGIN
    FOR round IN 1..test.short_or_long(16, 100) LOOP
        SELECT name, floor(random() * 4) INTO chosen, dice FROM test.model ORDER BY random() LIMIT 1;
        IF dice < 2 THEN
            EXECUTE format('ALTER DATABASE %I ' || CASE dice WHEN 0 THEN 'RESET %s' ELSE 'SET %s = 20' END, current_database(), chosen);
            UPDATE test.model SET is_set = dice = 1 WHERE name = chosen;
        ELSE
            PERFORM community_core.install_module('identity');
            UPDATE test.model SET is_foreign = false WHERE is_set;
        END IF;
        IF dice = 3 THEN
            -- As after pg_upgrade, the rows are now those of another cluster.
            UPDATE community_state.setting SET origin = 'other ' || origin;
            UPDATE test.model SET is_foreign = true WHERE is_set;
        END IF;
        PERFORM test.equal((TABLE test.names), string_agg(substr(name, 16), ' ' ORDER BY name), 'round ' || round)
        FROM test.model WHERE is_foreign AND NOT is_set;
    END LOOP;
END $$;

\connect :original
DROP DATABASE :"copy" WITH (FORCE);

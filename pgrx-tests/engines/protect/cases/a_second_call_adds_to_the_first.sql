-- modules: none
-- An owner who is no superuser protects and validates random columns in many calls. The model has
-- the latest rule of each column, until a call removes everything.
SET search_path = public, community_core;
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
CREATE TABLE model (name text PRIMARY KEY, list text, rule text);
INSERT INTO model VALUES ('a'), ('b'), ('c');
SET ROLE authenticated;
CREATE TABLE users (id int PRIMARY KEY, a text, b text, c text);
GRANT ALL ON users TO anon;
RESET ROLE;

CREATE FUNCTION outcome(name text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    stored text;
BEGIN
    INSERT INTO users (id) VALUES (1);
    SET LOCAL ROLE anon;
    EXECUTE format('UPDATE users SET %I = ''x'' RETURNING %1$I', name) INTO stored;
    RAISE EXCEPTION USING MESSAGE = CASE WHEN stored IS NULL THEN 'server' ELSE 'open' END;
EXCEPTION
    WHEN insufficient_privilege THEN RETURN 'immutable';
    WHEN raise_exception THEN RETURN SQLERRM;
END $$;
CREATE FUNCTION act(chosen text, new_list text, new_rule text, draw float8) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    SET LOCAL ROLE authenticated;
    CASE WHEN draw < 0.4 THEN EXECUTE format('SELECT protect_columns(''users'', %s => %L)', new_list, ARRAY[chosen]);
         WHEN draw < 0.8 THEN PERFORM create_value_rules('users', jsonb_build_object(chosen, new_rule));
         WHEN draw < 0.85 THEN PERFORM protect_columns('users');
         WHEN draw < 0.9 THEN PERFORM unprotect_columns('users');
         ELSE PERFORM drop_value_rules('users');
    END CASE;
    RESET ROLE;
    UPDATE model SET list = CASE WHEN draw < 0.4 AND name = chosen THEN new_list WHEN draw NOT BETWEEN 0.8 AND 0.9 THEN list END,
                     rule = CASE WHEN draw BETWEEN 0.4 AND 0.8 AND name = chosen THEN new_rule WHEN draw < 0.9 THEN rule END;
    PERFORM test.equal(outcome(name), coalesce(list, 'open'), name), test.equal(kind, rule, name)
    FROM model LEFT JOIN value_rules('users') ON column_name = name;
END $$;
SELECT setseed(0.197);
SELECT format('SELECT act(%L, %L, %L, %s)', chr(97 + floor(3 * random())::int), CASE WHEN random() < 0.5 THEN 'server' ELSE 'immutable' END,
              CASE WHEN random() < 0.5 THEN 'text' ELSE 'name' END, random())
FROM generate_series(1, test.short_or_long(40, 400)) \gexec

-- Checks and the quota stay too, and the notice names what was kept.
CREATE TABLE quota_usage (user_id uuid, quota text, used int, resets_at timestamptz, PRIMARY KEY (user_id, quota));
CREATE TABLE pages (site text, note text, views int, since int, until int, CONSTRAINT period CHECK (until > since));
SELECT create_value_rules('pages', '{"site": "link"}', '{"period": "until must be later"}', 'posts'), protect_columns('pages', '{views}');
\set said `PGOPTIONS= psql -qXAt -c "SELECT community_core.create_value_rules('pages', jsonb_build_object('note', 'text 9'))" 2>&1`
SELECT test.holds(:'said' ~ 'NOTICE.*period, site, the quota posts.*drop_value_rules', :'said');
SELECT test.fails($$INSERT INTO pages (site) VALUES ('javascript:alert(1)')$$, '23514', 'site'),
       test.fails('INSERT INTO pages (since, until) VALUES (2, 1)', '23514', 'must be later');
SELECT test.equal(count(*), 1, 'quotas') FROM attachments('pages') WHERE name = 'zz_count_quota';
SELECT create_value_rules('pages', checks => '{"period": "since must be earlier"}');
SELECT test.equal(string_agg(requirement, '; '), 'must be earlier') FROM value_rules('pages') WHERE constraint_name = 'period';

-- A call for another column does not end a protection whose trigger is lost.
DROP TRIGGER _protect_columns ON pages;
SELECT protect_columns('pages', immutable => '{note}');
GRANT ALL ON pages TO anon;
SET ROLE anon;
INSERT INTO pages (views) VALUES (1000);
SELECT test.equal(views, NULL, 'views') FROM pages;

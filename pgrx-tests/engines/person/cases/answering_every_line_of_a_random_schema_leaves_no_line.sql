-- modules: none
-- slow
-- Each round draws tables with keys to users, to accounts and to each other. The statement of doctor() is run unchanged.
-- Then each line gets a random answer, for the proposed column or for one that its note offers.
\ir ../lines.sql
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE SCHEMA auth;
CREATE TABLE auth.users (id uuid PRIMARY KEY);
CREATE TABLE users (id int PRIMARY KEY, inviter_id int REFERENCES users);
SELECT declare_people('users'), setseed(0.143);
CREATE FUNCTION test.any_of(VARIADIC items text[]) RETURNS text RETURN items[1 + floor(random() * cardinality(items))];
CREATE VIEW test.map AS SELECT string_agg(link::text, ' ') FROM personal_data() AS link;
CREATE SEQUENCE test.answered;

CREATE PROCEDURE test.draw(size int) LANGUAGE plpgsql AS $$
DECLARE
    definition text;
BEGIN
    FOR number IN 1..size LOOP
        EXECUTE format('CREATE TABLE t%s (id int PRIMARY KEY %s)', number, test.any_of('', ', body text', ', api_token text'));
    END LOOP;
    FOR key IN 1..size * 1.8 LOOP
        definition := CASE
            WHEN random() < 0.7 THEN format('key_%s int REFERENCES t%s', key, 1 + floor(random() * size))
            WHEN random() < 0.7 THEN test.any_of('user_id', 'sender_id', 'created_by', 'updated_by') || ' int REFERENCES users'
            WHEN random() < 0.5 THEN test.any_of('account', 'closed_by') || ' uuid REFERENCES auth.users'
            ELSE test.any_of('owner_id int', 'owner_id text', 'seen_by int') END;
        IF definition ~ 'REFERENCES' THEN
            definition := definition || test.any_of('', '', ' ON DELETE CASCADE', ' ON DELETE SET NULL');
        END IF;
        EXECUTE format('ALTER TABLE t%s ADD IF NOT EXISTS %s %s', 1 + floor(random() * size), definition,
                       CASE WHEN definition !~ 'SET NULL' THEN test.any_of('', 'NOT NULL') END);
    END LOOP;
    PERFORM audit_tables();
END $$;

DO $$
DECLARE
    before text;
    statement text;
    line text[];
    answers text;
BEGIN
    FOR round IN 1..test.short_or_long(4, 60) LOOP
        CALL test.draw(8);
        before := (TABLE test.map);
        statement := substring((SELECT string_agg(printed, E'\n') FROM doctor() AS printed) FROM 'SELECT community_core.declare_rows[^;]*');
        EXECUTE coalesce(statement, 'SELECT');
        PERFORM test.equal((TABLE test.map), before, 'the map after the unchanged statement');

        answers := '';
        FOR line IN SELECT ARRAY[t, c, CASE count(*) OVER (PARTITION BY lines.line) WHEN 1 THEN note ELSE '' END] FROM test.lines ORDER BY place LOOP
            line[2] := test.any_of(VARIADIC string_to_array(line[2], ' or ') || ARRAY(SELECT (regexp_matches(line[3], '\mor ([\w.]+)', 'g'))[1]));
            line[3] := test.any_of('own', 'shared', 'no');
            PERFORM declare_rows(line[1], line[2], line[3]), nextval('test.answered');
            answers := answers || line::text;
        END LOOP;
        -- The statement offers a key in one direction only. If comments.poll_id was offered for polls and posts.poll_id was
        -- chosen, the comments are now children of a person's poll, which is a new question.
        PERFORM test.equal(string_agg(t || ':' || c, ' '), NULL, format('lines in round %s after %s to %s', round, answers, statement))
        FROM test.lines, concat(t, '.', c, '\M') AS key
        WHERE coalesce(statement, '') !~ key OR answers ~ key;
        ROLLBACK;
    END LOOP;
END $$;
SELECT test.holds(last_value > 15, 'the schemas had lines') FROM test.answered;

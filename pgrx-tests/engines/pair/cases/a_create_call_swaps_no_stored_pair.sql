-- modules: none
-- Tables have the reversed row (7, 3) and other columns. A refused call is repeated after its hint.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY);
CREATE FUNCTION try(others text, ids text DEFAULT '(7, 3)') RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    EXECUTE format('CREATE TABLE pairs (a int, b int, %s); INSERT INTO pairs VALUES %s', others, ids);
    BEGIN
        PERFORM create_canonical_pair('pairs'::text::regclass, 'a', 'b');
    EXCEPTION WHEN object_not_in_prerequisite_state THEN
        GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
        EXECUTE substring(hint FROM 'UPDATE .*');
        PERFORM create_canonical_pair('pairs'::text::regclass, 'a', 'b');
    END;
    PERFORM test.holds(bool_and((a, b) = (3, 7)), others) FROM pairs;
    PERFORM drop_canonical_pair('pairs'::text::regclass);
    DROP TABLE pairs;
    RETURN CASE WHEN hint IS NULL THEN 'accepted' ELSE 'refused' END;
END $$;
SELECT test.equal(try(others), expected, others) FROM (VALUES
    ('status text', 'refused'), ('is_blocked boolean', 'refused'), ('read_at date', 'refused'),
    ('id serial PRIMARY KEY, since timestamptz, asked_by int REFERENCES users', 'refused'),
    ('season int, UNIQUE (season, a, b)', 'refused')
) AS tables (others, expected);
SELECT test.equal(try('status text', '(3, 7)'), 'accepted'), test.equal(try('since date', '(3, 7), (7, 3)'), 'refused');

-- Nor does the repair of a lost trigger swap a row.
CREATE TABLE friends (a int, b int, status text, PRIMARY KEY (a, b));
SELECT create_canonical_pair('friends', 'a', 'b');
SELECT format('DROP TRIGGER %I ON friends', tgname) FROM pg_trigger WHERE tgrelid = 'friends'::regclass \gexec
ALTER TABLE friends DROP CONSTRAINT friends_pair_check;
INSERT INTO friends VALUES (7, 3, 'close');
SELECT test.fails($$SELECT create_canonical_pair('friends', 'a', 'b')$$, '55000', 'UPDATE public.friends SET a = b, b = a WHERE b < a');
UPDATE friends SET a = b, b = a WHERE b < a;
SELECT create_canonical_pair('friends', 'a', 'b');
SELECT test.equal(friends::text, '(3,7,close)') FROM friends;

-- modules: spaces
CREATE SEQUENCE calls;
CREATE TABLE allowed AS SELECT test.id(1);
CREATE FUNCTION is_allowed(key uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
    PERFORM nextval('calls');
    RETURN (SELECT true FROM allowed WHERE id = key);
END
$$;
PREPARE allowed_rows (integer) AS
SELECT test.equal(count(community_core.memoized('is_allowed(uuid)', test.id(n % 3))), $1) FROM generate_series(1, 30) AS n;
BEGIN;
EXECUTE allowed_rows(10);
SELECT test.equal(currval('calls'), 3);
INSERT INTO allowed VALUES (test.id(2));
EXECUTE allowed_rows(20);
COMMIT;
DO $$
DECLARE
    key    uuid := test.id(1);
    result boolean;
BEGIN
    FOR round IN 1..2 LOOP
        result := community_core.memoized('is_allowed(uuid)', key);
        DELETE FROM allowed;
    END LOOP;
    PERFORM test.equal(result, NULL, 'an expression of PL/pgSQL remembers nothing');
END
$$;

CREATE FUNCTION is_broken(key uuid) RETURNS boolean LANGUAGE sql STABLE RETURN key::text::boolean;
SELECT test.fails(format('SELECT community_core.memoized(%L, test.id(n)) FROM generate_series(1, 2) AS n', condition), state)
FROM (VALUES ('is_broken(uuid)', '22P02'), ('now()', '22023'), ('uuid_hash(uuid)', '22023'), ('spaces.delete_post(uuid)', '22023'),
             ('0', '42501'), ('1', '42501')) AS refused (condition, state);
REVOKE EXECUTE ON FUNCTION is_broken FROM PUBLIC;
SELECT 'spaces_private.is_own_post(uuid)'::regprocedure::oid AS unnameable \gset
SELECT test.be(2);
SELECT test.fails(format('SELECT community_core.memoized(%L, test.id(1))', condition), '42501', 'that you may call')
FROM unnest(ARRAY['is_broken(uuid)', :'unnameable']) AS condition;

-- A policy that the application adds to posts also hides their comments.
SELECT test.be('none');
\set size 60
\ir ../site/people.sql
\ir ../site/spaces.sql
CREATE POLICY paid ON posts AS RESTRICTIVE USING (id <> test.id(3));
SELECT test.be(2);
SELECT test.equal(array_agg(post_id), ARRAY[test.id(4)]) FROM comments WHERE post_id IN (test.id(3), test.id(4));

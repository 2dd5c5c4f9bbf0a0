-- modules: none
-- slow
-- A trigger on the log makes the erasure of the first of four users hang, and later fail.
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY, name text);
SELECT audit_tables(), declare_people('users');
\ir ../removal_functions.sql
INSERT INTO users VALUES (1, 'bot'), (2, 'ada'), (3, 'bob'), (4, 'cy');
DELETE FROM users;
UPDATE community_state.waiting_erasure SET due_at = now();
CREATE TABLE test.fault AS SELECT 'cancel' AS kind;
CREATE FUNCTION test.obstruct() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    CASE (SELECT kind FROM test.fault)
    WHEN 'cancel' THEN RAISE 'timeout' USING ERRCODE = 'query_canceled';
    WHEN 'error' THEN RAISE 'broken';
    ELSE RETURN new;
    END CASE;
END $$;
CREATE TRIGGER obstruct BEFORE UPDATE ON public_audit.audit_log FOR EACH ROW WHEN (old.record_id = '1') EXECUTE FUNCTION test.obstruct();
ALTER TABLE public_audit.audit_log ENABLE ALWAYS TRIGGER obstruct;

\set calls `for call in 1 2 3; do psql -qXAt -c "CALL community_core.maintain()" 2>&1; done; true`
SELECT test.equal(test.logged('name'), 'bot', :'calls');
UPDATE test.fault SET kind = 'error';
SELECT test.let_days_pass(0), test.let_days_pass(40);
SELECT test.equal(string_agg(id, ' '), '1', 'queued erasures') FROM community_state.erasure;
DELETE FROM test.fault;
SELECT test.let_days_pass(2);
SELECT test.equal(test.logged('name'), NULL), test.equal(count(*), 0, 'queued erasures') FROM community_state.erasure;

-- modules: none
-- slow
-- A request has locked a draft of a due account, which the deletion reaches after locking the account.
\ir ../../../support/race.sql
SELECT community_core.install_module('identity');
CREATE TABLE drafts (author uuid REFERENCES auth.users ON DELETE CASCADE);
CREATE SEQUENCE attempts;
CREATE FUNCTION count_attempt() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM nextval('public.attempts'); RETURN OLD; END $$;
CREATE TRIGGER count_attempt BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION count_attempt();
CREATE PROCEDURE add_due_account() LANGUAGE sql AS $$
    INSERT INTO auth.users (id, deleted_at) VALUES (test.id(1), '2020-01-01');
    INSERT INTO drafts VALUES (test.id(1));
    ALTER SEQUENCE attempts RESTART;
$$;
CREATE PROCEDURE await_attempt(number int) LANGUAGE plpgsql AS $$
BEGIN
    WHILE coalesce(pg_sequence_last_value('attempts'), 0) < number LOOP END LOOP;
END
$$;
SET statement_timeout = '60s';
\set deletion 'CALL community_core.delete_due_accounts()'
\set result 'SELECT test.equal(r::text, $$(1,{})$$) FROM test.dblink_get_result($$other$$) AS r (deleted int, refused jsonb)'

-- The request then needs the account too. This is a deadlock unless the deletion releases its lock.
CALL add_due_account();
BEGIN;
SELECT FROM drafts FOR UPDATE;
SELECT test.dblink_send_query('other', :'deletion');
CALL await_attempt(1);
INSERT INTO drafts VALUES (test.id(1));
COMMIT;
:result; :result;
SELECT test.equal(count(*), 0, 'drafts after the deletion') FROM drafts;

-- The request outlasts the ten brief attempts. The last one runs with the caller's lock_timeout.
CALL add_due_account();
CREATE TABLE timeouts (value text);
CREATE RULE note_timeout AS ON DELETE TO drafts DO ALSO INSERT INTO timeouts VALUES (current_setting('lock_timeout'));
BEGIN;
SELECT FROM drafts FOR UPDATE;
SELECT test.dblink_send_query('other', :'deletion');
CALL await_attempt(11);
COMMIT;
:result; :result;
SELECT test.equal(max(value), '0', 'lock_timeout of the last attempt') FROM timeouts;

CALL add_due_account();
CALL test.race('SELECT FROM drafts FOR UPDATE', 'SELECT community_core.delete_next_due_account(now())');
SELECT test.equal(string_agg(value, ' '), '0 0', 'a direct call waits too') FROM timeouts;

-- A refusal for another reason is not retried.
CALL add_due_account();
CREATE TABLE invoices (payer uuid REFERENCES auth.users);
INSERT INTO invoices VALUES (test.id(1));
:deletion \gset
SELECT test.holds(:'refused' ~ 'invoices'), test.equal(pg_sequence_last_value('attempts'), 1, 'attempts');

-- A role has only the grants that release 0.8.0 needed.
DROP TABLE invoices;
DROP TRIGGER count_attempt ON auth.users;
GRANT EXECUTE ON ROUTINE community_core.delete_due_accounts, community_core.delete_next_due_account TO service_role;
GRANT ALL ON auth.users TO service_role;
SELECT test.be('service_role');
:deletion \gset
SELECT test.equal(:deleted, 1, 'accounts that the role deleted');

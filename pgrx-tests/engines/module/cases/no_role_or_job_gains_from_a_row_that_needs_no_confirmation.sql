-- modules: founders
-- slow
-- Each table of reasons.sql is adopted with rows that the application has withdrawn in a column of its own.
-- Nobody reads, writes or is sent more than if these rows had been deleted. The short form tries founders.
\ir ../../../support/all_modules_if_long.sql
\ir ../../../support/rows_in_every_table.sql
\ir ../reasons.sql
\ir ../gains.sql
SET client_min_messages = error;
CREATE TABLE test.jobs AS SELECT community_core.maintenance_tasks() AS task;
CREATE TABLE test.adopted AS
SELECT module, name FROM test.reasons, unnest(names) AS name
WHERE reason !~ '^internal' AND to_regclass(module || '.' || name) IS NOT NULL;
CREATE TABLE test.found (module text, name text, gains text);

-- Make some generated rows effective, so that the method can be checked on authorizing tables.
SET session_replication_role = replica;
UPDATE founders.founder_connections SET status = 'accepted', blocked_by = '{}', declined_at = NULL;
DELETE FROM founders.consent_preferences WHERE category = 'messaging';
DELETE FROM founders.founder_messages WHERE sender_id > recipient_id;
SELECT unnest(ARRAY[
    $$UPDATE linkup.magic_links SET token_hash = repeat('b', 64), purpose = 'dashboard', consumed_at = NULL, expires_at = 'infinity'
      WHERE user_id = world.id('linkup.users', 1)$$,
    $$UPDATE spaces.payment_methods SET status = 'active', expires_at = NULL$$]) WHERE test.short_or_long(false, true) \gexec
RESET session_replication_role;

CREATE PROCEDURE test.adopt(place text) LANGUAGE plpgsql AS $$
DECLARE
    adopted text;
BEGIN
    PERFORM community_core.remove_module(place);
    FOR adopted IN SELECT name FROM test.adopted WHERE module = place LOOP
        DELETE FROM community_state.module_object WHERE (schema, relation) = (place, adopted);
        EXECUTE format('ALTER TABLE %1$I.%2$I ADD withdrawn_by_application boolean DEFAULT true; REVOKE ALL ON %1$I.%2$I FROM anon, authenticated',
                       place, adopted);
    END LOOP;
    PERFORM community_core.install_module(place);
END $$;
SELECT format('CALL test.adopt(%L)', module), format('CALL test.list_attempts(%L)', module) FROM test.adopted GROUP BY module \gexec
SELECT test.equal(count(*), 0, 'pending confirmations') FROM community_state.module_object WHERE kind = 'confirmation';
CREATE TABLE test.with_rows AS SELECT module, test.observe(module, NULL) AS counts FROM test.adopted GROUP BY module;

SELECT test.holds(test.gains(module, name, counts) ~ expected, 'the method finds the gain of ' || name) FROM test.with_rows JOIN (VALUES
    ('founders', 'founder_connections', 'writes founder_messages'), ('linkup', 'magic_links', 'consume_magic_link'),
    ('spaces', 'payment_methods', 'claim_due_pledges')) AS known (module, name, expected) USING (module);

SELECT format('INSERT INTO test.found VALUES (%1$L, %2$L, test.gains(%1$L, %2$L, %3$L))', module, name, counts)
FROM test.adopted JOIN test.with_rows USING (module) \gexec
SELECT test.holds(count(*) > 10), test.equal(string_agg(module || '.' || name || ': ' || gains, E'\n'), NULL, 'gains') FROM test.found;

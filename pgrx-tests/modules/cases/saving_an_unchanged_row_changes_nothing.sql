-- modules: all
-- slow
-- An ORM saves all columns of a row, changed or not. The server and a member save the rows of every
-- table in that way, and no table of the module may differ afterwards. The long form has more members.
\ir ../../support/rows_in_every_table.sql

-- The generated rows have bypassed the triggers. Derive what an INSERT would have: directory
-- entries, entitlements, moved secrets, provider keys and months. Also let the LinkUps have taken place.
UPDATE founders.community_profiles SET bio = bio;
UPDATE forum.community_resources SET file_url = file_url;
UPDATE linkup.subscriptions SET state = state;
UPDATE linkup.sms_outbound_jobs SET status = status;
UPDATE spaces.webhooks SET secret = secret;
UPDATE spaces.workshop_sessions SET meeting_link = meeting_link;
UPDATE spaces.events SET meeting_link = meeting_link;
UPDATE spaces.payout_accounts SET kyc_metadata = kyc_metadata;
UPDATE spaces.donations SET first_sent_at = first_sent_at;
UPDATE spaces.payout_jobs SET first_sent_at = first_sent_at;
UPDATE spaces.pledges SET status = status;
UPDATE spaces.event_tickets SET event_id = event_id;
UPDATE tenancy.ai_usage_log SET date = date;
SET session_replication_role = replica;
UPDATE linkup.linkups SET state = 'completed', event_time = now() - interval '1 day';
INSERT INTO linkup.linkup_participants (linkup_id, user_id, role)
SELECT linkup_id, target_user_id, 'participant' FROM linkup.contact_exchange_choices;
UPDATE linkup.linkup_participants SET status = 'attended';
UPDATE linkup.linkup_outcomes SET attendance_response = 'attended';
RESET session_replication_role;

-- A hold was cleared although its strikes still count, an active goal is not the current one, and
-- an event has another currency than its tickets.
UPDATE spaces.events SET currency = 'CHF';
UPDATE linkup.user_strikes SET points = 6;
UPDATE linkup.safety_holds SET state = 'none', cleared_at = now();
UPDATE forum.user_goal_history SET status = 'active', paused_at = NULL, completed_at = NULL;
UPDATE forum.profiles SET current_goal_id = NULL;

-- A view for each module has all its rows, without what a save may change: audit entries, the time
-- of the last change, is_automatic, and blocked_by, because saving the status "blocked" blocks back.
SELECT format('CREATE VIEW test.%I (name, content) AS %s', m.schema, string_agg(
    format('SELECT %1$L, to_jsonb(t.*) - ''{updated_at, is_automatic, blocked_by}''::text[] FROM %1$s t', c.oid::regclass), ' UNION ALL '))
FROM community_core.modules() m JOIN pg_class c ON c.relnamespace::regnamespace::text IN (m.schema, m.schema || '_private')
WHERE c.relkind = 'r' AND c.relname !~ 'audit_log' GROUP BY m.schema \gexec
CREATE TABLE test.before (name text, content jsonb);
SELECT format('INSERT INTO test.before TABLE test.%I', schema) FROM community_core.modules() \gexec

-- Saves the rows that the role may update, reports the rows that differ afterwards, and rolls back.
CREATE FUNCTION test.save(relation text, role text, person uuid, OUT saved bigint, OUT differences text) LANGUAGE plpgsql AS $$
DECLARE
    module CONSTANT text := split_part(relation, '.', 1);
    assignments CONSTANT text := (
        SELECT string_agg(format('%1$I = t.%1$I', attname), ', ') FROM pg_attribute
        WHERE attrelid = relation::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND attidentity = '');
BEGIN
    PERFORM test.be(role, person);
    EXECUTE format('UPDATE %s t SET %s', relation, assignments);
    GET DIAGNOSTICS saved = ROW_COUNT;
    SET CONSTRAINTS ALL IMMEDIATE;
    PERFORM test.be('none');
    EXECUTE format($q$SELECT string_agg(DISTINCT name, ', ') FROM test.%I a FULL JOIN test.before b USING (name, content)
                      WHERE starts_with(name, $1) AND (a.name IS NULL OR b.name IS NULL)$q$, module) INTO differences USING module;
    RAISE SQLSTATE 'UNDO0';
EXCEPTION
    WHEN SQLSTATE 'UNDO0' THEN NULL;
    WHEN insufficient_privilege OR check_violation THEN saved := 0;
END $$;

CREATE TABLE test.saves AS
SELECT r.name, client.role, result.*
FROM world.relation r,
     (SELECT 'service_role', NULL UNION ALL SELECT 'authenticated', id FROM world.person WHERE test.short_or_long(n = 2, n <= 4)) AS client (role, id),
     test.save(r.name, client.role, client.id) AS result
WHERE has_table_privilege(client.role, r.id, 'UPDATE');
SELECT test.equal(string_agg(format('%s as %s changes %s', name, role, differences), E'\n'), NULL) FROM test.saves WHERE differences IS NOT NULL;
SELECT test.equal(string_agg(name, ' ' ORDER BY name),
                  'founders.consent_audit_log linkup.admin_audit_log spaces.audit_logs spaces.bounty_transactions '
                  'spaces.post_versions spaces.reputation_events tenancy.audit_logs', 'only append-only tables refuse the server')
FROM test.saves WHERE role = 'service_role' AND saved = 0;

-- Times that a client has cut to milliseconds are unchanged too, but more points renew the hold.
UPDATE linkup.user_strikes SET window_start = date_trunc('milliseconds', window_start), window_end = date_trunc('milliseconds', window_end);
SELECT test.holds(every(state = 'none'), 'the holds stay cleared') FROM linkup.safety_holds;
UPDATE linkup.user_strikes SET points = 5, window_end = window_end - interval '1 second';
SELECT test.holds(every(state = 'none'), 'a reduced strike renews no hold') FROM linkup.safety_holds;
UPDATE linkup.user_strikes SET points = 7;
SELECT test.holds(every(state = 'hard_hold'), 'more points renew the holds') FROM linkup.safety_holds;

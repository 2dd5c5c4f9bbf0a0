-- Applies retention policies. It is a procedure, because only a procedure can commit between batches.

CREATE PROCEDURE apply_retention(
    batch int DEFAULT 10000, now timestamptz DEFAULT now(), INOUT counts jsonb DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    run     CONSTANT uuid := pg_catalog.gen_random_uuid();
    policy  record;
    treated bigint;
    refused bigint;
    last    text;
    failure text;
    total   bigint;
    stayed  bigint;
    reason  text;
BEGIN
    -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
    PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
    counts := '{}';
    FOR policy IN SELECT * FROM community_core.retention_policies() LOOP
        total := 0;
        stayed := 0;
        reason := NULL;
        last := NULL;
        LOOP
            BEGIN
                SELECT b.* INTO treated, refused, last, failure
                FROM community_core.apply_retention_batch(policy.target, policy.policy, batch, now, run, last) AS b;
            EXCEPTION WHEN OTHERS THEN
                -- The table was dropped meanwhile, or its log cannot be written.
                treated := 0;
                refused := 0;
                last := NULL;
                failure := SQLERRM;
            END;
            COMMIT;
            PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
            total := total + treated;
            stayed := stayed + refused;
            reason := coalesce(reason, failure);
            EXIT WHEN last IS NULL;
            RAISE NOTICE 'retention policy % of %: % rows', policy.policy, policy.table_name, total;
        END LOOP;
        IF stayed > 0 THEN
            RAISE WARNING 'retention policy % of %: % rows that are due stayed', policy.policy, policy.table_name, stayed
                USING DETAIL = reason,
                      HINT = 'Change the foreign key or trigger that keeps them, or the condition of the policy.';
        ELSIF reason IS NOT NULL THEN
            RAISE WARNING 'retention policy % of % failed: %', policy.policy, policy.table_name, reason;
        END IF;
        -- One policy that fails keeps no other from being applied.
        counts := counts || pg_catalog.jsonb_build_object(policy.table_name || ' ' || policy.policy,
            CASE WHEN failure IS NULL THEN pg_catalog.to_jsonb(total) ELSE pg_catalog.to_jsonb(failure) END);
    END LOOP;
END;
$$;

COMMENT ON PROCEDURE apply_retention(int, timestamptz, jsonb) IS
'Applies the policies of the caller''s tables, a batch of rows per transaction. Each batch is a NOTICE and an entry in the policy''s log; rows that refuse stay, with a WARNING. After a crash, the next call goes on. batch: rows per transaction; now: the time by which rows are due. Returns in counts the rows of each policy, or why it failed. Errors: 2D000 inside a transaction block. Example: CALL community_core.apply_retention()';
COMMENT ON FUNCTION create_retention_policy(regclass, text, interval, text, jsonb, regclass, text, text, text) IS
'Deletes or empties the rows of a table once they are old enough. target: of the caller; age_column: timestamptz, timestamp (as UTC) or date; keep: how long; action: delete, null (columns: a list), anonymize (columns: column to expression), summarize (columns: column of summary to expression); condition: SQL; log: an audit log in the schema of the table; name: by default <action>_<age_column>. Returns the name. Calling it again with that name changes the policy. Warns if that replaces another condition or other columns, and if keep is under an hour. Volatile. Errors: 22004, 22023, 42501, 42703, 42809, 55000. Example: SELECT community_core.create_retention_policy(''sms_messages'', ''created_at'', ''90 days'', ''null'', ''["body_ciphertext", "body_iv", "body_tag"]'')';
COMMENT ON FUNCTION drop_retention_policy(regclass, text) IS
'Drops a policy; its log stays. target: a table of the caller. Returns whether there was one. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_retention_policy(''linkup.magic_links'', ''delete_expires_at'')';
COMMENT ON FUNCTION has_retention_policy(regclass, text) IS
'Checks whether a table has a policy of that name. NULL for NULL. Stable. Example: SELECT community_core.has_retention_policy(''linkup.magic_links'', ''delete_expires_at'')';
COMMENT ON FUNCTION retention_policies() IS
'Lists the retention policies of the caller''s tables. Stable. Example: SELECT * FROM community_core.retention_policies()';
COMMENT ON FUNCTION retention_due(timestamptz, bigint) IS
'Counts the rows that are due at now, one row per policy of the caller''s tables. at_most: counting ends at so many rows; NULL counts all. Stable. Errors: 22004, 2201W. Example: SELECT * FROM community_core.retention_due()';
COMMENT ON FUNCTION apply_retention_batch(regclass, text, int, timestamptz, uuid, text) IS
'Applies a policy to one batch of rows and records it, in the caller''s transaction. after: last of the batch before, or NULL. Returns how many rows it deleted or changed, how many refused, the last row (NULL: none was due), and why rows stayed or the policy failed. Volatile. Errors: 22004, 22023, 42501, 42704, 55000. Example: SELECT treated, failure FROM community_core.apply_retention_batch(''linkup.magic_links'', ''delete_expires_at'', 1000, now(), gen_random_uuid())';
COMMENT ON FUNCTION retention_policy() IS
'Trigger function of retention policies. The trigger''s argument stores the policy. It fires before TRUNCATE and does nothing.';

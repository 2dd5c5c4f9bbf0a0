-- modules: founders
INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('founders', 1, 'Does nothing.', 'SELECT');
CREATE TABLE visit (at timestamptz);
SELECT community_core.create_retention_policy('visit', 'at', '1 day', 'delete');
SELECT test.fails(format('DO $$ DECLARE n bigint; j jsonb; BEGIN CALL community_core.%s; END $$', call), '2D000',
                  split_part(call, '(', 1) || ' commits between batches.*statement of its own')
FROM unnest(ARRAY['validate_rollups()', 'catch_up()', 'maintain()', 'apply_retention(counts => j)',
                  'delete_due_accounts(deleted => n, refused => j)']) AS call;

-- The grants of an earlier release are enough.
REVOKE EXECUTE ON FUNCTION community_core.require_commits FROM pg_database_owner;
SET ROLE pg_database_owner;
CALL community_core.validate_rollups();

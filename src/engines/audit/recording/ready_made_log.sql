-- The log that audit_changes creates when the call names none.
CREATE TABLE @log@ (
    id             bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    created_at     timestamptz NOT NULL DEFAULT now(),
    transaction_id xid8,
    table_schema   text        NOT NULL,
    table_name     text        NOT NULL,
    operation      text        NOT NULL,
    record_id      text,
    old_record_id  text,
    actor_id       text,
    role           text,
    context        text,
    old_data       jsonb,
    new_data       jsonb
);
COMMENT ON TABLE @log@ IS 'Changes of the recorded tables, with one chain for each. community_core.audit_history lists those of one row.';
COMMENT ON COLUMN @log@.record_id IS 'The primary key of the row, as a JSON array if it has several columns. NULL in a bulk entry.';
COMMENT ON COLUMN @log@.old_record_id IS 'The former primary key, if the UPDATE changed it.';
COMMENT ON COLUMN @log@.actor_id IS 'The claim sub of the setting request.jwt.claims.';
COMMENT ON COLUMN @log@.context IS 'The setting community_core.audit_context.';
CREATE INDEX ON @log@ (record_id, table_name);
CREATE INDEX ON @log@ (old_record_id) WHERE old_record_id IS NOT NULL;
CREATE INDEX ON @log@ (created_at);

CREATE TABLE community_state.undo_call (
    log            regclass    NOT NULL,
    transaction_id xid8        NOT NULL,
    began_at       timestamptz NOT NULL,
    ended_at       timestamptz NOT NULL,
    is_restore     boolean     NOT NULL,
    CONSTRAINT undo_call_pkey PRIMARY KEY (log, transaction_id, began_at)
);
COMMENT ON TABLE community_state.undo_call IS 'The undos whose entries have the application''s own context, so that a later undo can recognize them.';
COMMENT ON COLUMN community_state.undo_call.is_restore IS 'True for a call of community_core.restore_row.';
ALTER TABLE community_state.undo_call ENABLE ROW LEVEL SECURITY;

CREATE TABLE community_state.catch_up (
    schema    text    NOT NULL CONSTRAINT catch_up_schema_fkey REFERENCES community_state.module (schema) ON DELETE CASCADE,
    ordinal   integer NOT NULL,
    step      text    NOT NULL,
    statement text    NOT NULL,
    position  text,
    queued_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT catch_up_pkey PRIMARY KEY (schema, ordinal)
);
COMMENT ON TABLE community_state.catch_up IS 'The work that an upgrade has left to community_core.catch_up(). A step is deleted when it is done.';
COMMENT ON COLUMN community_state.catch_up.position IS 'The result of the step''s last batch, which the next one gets as $1.';
ALTER TABLE community_state.catch_up ENABLE ROW LEVEL SECURITY;

CREATE TABLE community_state.module_run (
    schema      text        NOT NULL CONSTRAINT module_run_schema_fkey REFERENCES community_state.module (schema) ON DELETE CASCADE,
    kind        text        NOT NULL CONSTRAINT module_run_kind_check CHECK (kind IN ('installation', 'migration', 'catch_up')),
    version     text        NOT NULL,
    started_at  timestamptz NOT NULL,
    finished_at timestamptz,
    rows        bigint      NOT NULL,
    error       text,
    CONSTRAINT module_run_pkey PRIMARY KEY (schema, kind, started_at)
);
COMMENT ON TABLE community_state.module_run IS 'The last 100 installations, migrations and catch-ups of each schema. community_core.status() shows the latest of each kind.';
COMMENT ON COLUMN community_state.module_run.version IS 'The version of the library that did the work.';
COMMENT ON COLUMN community_state.module_run.finished_at IS 'NULL while a catch-up has batches left.';
COMMENT ON COLUMN community_state.module_run.rows IS 'The rows that the work inserted, updated or deleted in the schema and in its private schema.';
COMMENT ON COLUMN community_state.module_run.error IS 'The error that migrate_modules() or maintain() caught. The failed work was rolled back.';
ALTER TABLE community_state.module_run ENABLE ROW LEVEL SECURITY;

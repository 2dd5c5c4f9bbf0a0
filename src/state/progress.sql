CREATE TABLE community_state.maintenance_progress (
    task          text        CONSTRAINT maintenance_progress_pkey PRIMARY KEY,
    listed_at     timestamptz NOT NULL DEFAULT now(),
    tried_at      timestamptz,
    unfinished    integer     NOT NULL DEFAULT 0,
    obstacle      text,
    marks         jsonb,
    place         jsonb,
    round_seconds bigint
);
COMMENT ON TABLE community_state.maintenance_progress IS 'One row for each task of community_core.maintain(): how far it has come.';
COMMENT ON COLUMN community_state.maintenance_progress.tried_at IS 'The start of the last run that began the task.';
COMMENT ON COLUMN community_state.maintenance_progress.unfinished IS 'The number of runs that began the task since it last finished.';
COMMENT ON COLUMN community_state.maintenance_progress.obstacle IS 'The reason why the last of these runs gave the task up, if it could record one.';
COMMENT ON COLUMN community_state.maintenance_progress.marks IS 'For the verification of a large table: where its new rows begin.';
COMMENT ON COLUMN community_state.maintenance_progress.place IS 'For the verification of a large table or the validation of a rollup: where its next slice begins.';
COMMENT ON COLUMN community_state.maintenance_progress.round_seconds IS 'The time in which the slices cover the table, at their present pace.';
ALTER TABLE community_state.maintenance_progress ENABLE ROW LEVEL SECURITY;

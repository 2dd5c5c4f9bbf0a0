CREATE TABLE community_state.daily_check (
    name       text        NOT NULL,
    object     text        NOT NULL,
    checked_at timestamptz NOT NULL,
    finding    jsonb       NOT NULL,
    CONSTRAINT daily_check_pkey PRIMARY KEY (name, object)
);
COMMENT ON TABLE community_state.daily_check IS 'One row for each check by which community_core.maintain() reads the data of a table once a day.';
COMMENT ON COLUMN community_state.daily_check.finding IS 'The result of the last check, which status() reports.';
ALTER TABLE community_state.daily_check ENABLE ROW LEVEL SECURITY;

CREATE TABLE community_state.late_write (
    people         regclass    NOT NULL,
    examined_until timestamptz NOT NULL,
    CONSTRAINT late_write_pkey PRIMARY KEY (people)
);
COMMENT ON TABLE community_state.late_write IS 'How far community_core.maintain() has read the logs for writes to the rows of people who are erased and still meet the option deleted_if.';
ALTER TABLE community_state.late_write ENABLE ROW LEVEL SECURITY;

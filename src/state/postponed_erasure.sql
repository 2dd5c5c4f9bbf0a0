CREATE TABLE community_state.postponed_erasure (
    log     regclass NOT NULL,
    subject text     NOT NULL,
    entries text[],
    CONSTRAINT postponed_erasure_pkey PRIMARY KEY (log, subject)
);
COMMENT ON TABLE community_state.postponed_erasure IS 'The deleted accounts and expired rows that community_core.maintain() erases from a log after its hold.';
COMMENT ON COLUMN community_state.postponed_erasure.entries IS 'The ids of the entries to erase. NULL means all that name the subject.';
ALTER TABLE community_state.postponed_erasure ENABLE ROW LEVEL SECURITY;

CREATE TABLE community_state.erasure (
    people      regclass    NOT NULL,
    id          text        NOT NULL,
    row_stays   boolean     NOT NULL,
    parents     jsonb       NOT NULL,
    shared      jsonb       NOT NULL,
    erased_at   timestamptz NOT NULL DEFAULT now(),
    searched_at timestamptz,
    CONSTRAINT erasure_pkey PRIMARY KEY (people, id)
);
COMMENT ON TABLE community_state.erasure IS 'One row for each person who was erased in the last 30 days. community_core.maintain() searches the logs for them again.';
COMMENT ON COLUMN community_state.erasure.row_stays IS 'Set by erase_person. Otherwise the person was deleted, and the note ends if the id returns.';
COMMENT ON COLUMN community_state.erasure.parents IS 'The keys of the person''s parent rows, by the table and the column that refer to them.';
COMMENT ON COLUMN community_state.erasure.shared IS 'As parents, for keys that belong to one of several people who were deleted together.';
COMMENT ON COLUMN community_state.erasure.searched_at IS 'The start of the last search by maintain().';
ALTER TABLE community_state.erasure ENABLE ROW LEVEL SECURITY;

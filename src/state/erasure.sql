CREATE TABLE community_state.erasure (
    people      regclass    NOT NULL,
    id          text        NOT NULL,
    row_stays   boolean     NOT NULL,
    tables      regclass[]  NOT NULL,
    keys        jsonb       NOT NULL,
    erased_at   timestamptz NOT NULL DEFAULT now(),
    searched_at timestamptz,
    CONSTRAINT erasure_pkey PRIMARY KEY (people, id)
);
COMMENT ON TABLE community_state.erasure IS 'One row for each person who was erased in the last 30 days. community_core.maintain() searches the logs for them again.';
COMMENT ON COLUMN community_state.erasure.row_stays IS 'Set by erase_person. Otherwise the person was deleted, and the note ends if the id returns.';
COMMENT ON COLUMN community_state.erasure.tables IS 'The table of each element of keys.';
COMMENT ON COLUMN community_state.erasure.keys IS 'The keys of the person''s parent rows, and of rows that outlived the person. Shared ones belong to one of several people.';
COMMENT ON COLUMN community_state.erasure.searched_at IS 'The start of the last search by maintain().';
ALTER TABLE community_state.erasure ENABLE ROW LEVEL SECURITY;

CREATE TABLE community_state.former_link (
    id       uuid        NOT NULL DEFAULT gen_random_uuid(),
    ended_at timestamptz NOT NULL,
    link     jsonb       NOT NULL,
    CONSTRAINT former_link_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE community_state.former_link IS 'The columns that have left the map of personal data. An erasure still follows them in the entries written before ended_at.';
COMMENT ON COLUMN community_state.former_link.link IS 'The names of the column, its table, its parent, its people and its logs.';
ALTER TABLE community_state.former_link ENABLE ROW LEVEL SECURITY;

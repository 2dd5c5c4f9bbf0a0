CREATE TABLE community_state.leftover_entry (
    log         regclass NOT NULL,
    entry       text     NOT NULL,
    is_accepted boolean  NOT NULL,
    CONSTRAINT leftover_entry_pkey PRIMARY KEY (log, entry)
);
COMMENT ON TABLE community_state.leftover_entry IS 'The entries about which community_core.settle_leftovers knows more than their log.';
COMMENT ON COLUMN community_state.leftover_entry.is_accepted IS
'True if the owner keeps the entry. False if it is a departed person''s, and the entries that showed this may be erased.';
ALTER TABLE community_state.leftover_entry ENABLE ROW LEVEL SECURITY;

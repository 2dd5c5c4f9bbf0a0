CREATE TABLE community_state.waiting_erasure (
    people     regclass    NOT NULL,
    id         text        NOT NULL,
    deleted_at timestamptz NOT NULL,
    due_at     timestamptz NOT NULL,
    is_mark    boolean     NOT NULL DEFAULT false,
    CONSTRAINT waiting_erasure_pkey PRIMARY KEY (people, id, deleted_at),
    CONSTRAINT waiting_erasure_people_id_fkey FOREIGN KEY (people, id)
        REFERENCES community_state.erasure ON UPDATE CASCADE ON DELETE CASCADE
);
COMMENT ON TABLE community_state.waiting_erasure IS 'One row for each deletion of a person whose erasure the log option erase_after delays.';
COMMENT ON COLUMN community_state.waiting_erasure.deleted_at IS 'If the id is used again, only the entries up to this time are erased.';
COMMENT ON COLUMN community_state.waiting_erasure.due_at IS 'The time after which community_core.maintain() erases the person.';
COMMENT ON COLUMN community_state.waiting_erasure.is_mark IS 'The person was marked instead of deleted: an UPDATE made the option deleted_if true.';
ALTER TABLE community_state.waiting_erasure ENABLE ROW LEVEL SECURITY;

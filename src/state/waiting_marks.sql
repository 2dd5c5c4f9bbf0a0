ALTER TABLE community_state.waiting_erasure ADD is_mark boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN community_state.waiting_erasure.is_mark IS 'The person was not deleted, but an UPDATE made the option deleted_if true.';

COMMENT ON COLUMN community_state.waiting_erasure.is_mark IS 'The person was marked instead of deleted: an UPDATE made the option deleted_if true.';

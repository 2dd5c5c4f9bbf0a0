//! Release 0.13.0 changed the comment on `community_state.waiting_erasure.is_mark`.

use crate::pg::query;

const HAS_COMMENT: &str = "
SELECT col_description(attrelid, attnum) LIKE 'The person was marked%' FROM pg_attribute
WHERE attrelid = 'community_state.waiting_erasure'::regclass AND attname = 'is_mark'";

pub fn comment_on_marks() {
    if !query::is_true(HAS_COMMENT, &[]) {
        query::execute_ddl(include_str!("mark_comment.sql"));
    }
}

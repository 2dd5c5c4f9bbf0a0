//! The states of a person's erasure, and how `community_state.erasure.searched_at` stores them.

use pgrx::datum::TimestampWithTimeZone;

#[derive(Clone, Copy, PartialEq)]
pub enum ErasureState {
    /// Nothing is erased until a deadline has passed, or a legal hold is lifted.
    Waiting,
    /// The person has been erased. For 30 days, or until no question is open, `maintain()` searches
    /// the new entries daily.
    Repeating,
    /// The searches have ended. Only a person who meets the option `deleted_if` keeps their row.
    Done,
}

impl ErasureState {
    pub fn of(searched_at: Option<TimestampWithTimeZone>) -> ErasureState {
        match searched_at {
            Some(time) if time.is_neg_infinity() => ErasureState::Waiting,
            Some(time) if time.is_infinity() => ErasureState::Done,
            _ => ErasureState::Repeating,
        }
    }

    /// Returns SQL for the `searched_at` of an erasure that enters this state.
    pub fn stored(self) -> &'static str {
        match self {
            ErasureState::Waiting => "timestamptz '-infinity'",
            ErasureState::Repeating => "NULL::timestamptz",
            ErasureState::Done => "timestamptz 'infinity'",
        }
    }
}

/// Replaces `<waiting>` and `<done>` by the values of `searched_at` that stand for these states.
pub fn fill(sql: &str) -> String {
    sql.replace("<waiting>", ErasureState::Waiting.stored())
        .replace("<done>", ErasureState::Done.stored())
}

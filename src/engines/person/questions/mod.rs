//! Finds what the map cannot know, and words it for `status()`.

pub mod gaps;
pub mod unerasable;
pub mod wording;

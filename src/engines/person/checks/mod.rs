//! The checks of `status()` that concern erasure: [`actor_choice`] for the option `is_actor`,
//! [`indexes`] for slow searches, [`overwritten`] for values that a removal leaves in the log,
//! [`owners`] for tables that an erasure skips, [`unerased`] for marked people whom no erasure has
//! reached, and [`waiting`] for erasures that wait for their deadline.

pub mod actor_choice;
pub mod indexes;
pub mod overwritten;
pub mod owners;
pub mod unerased;
pub mod waiting;

//! Tests of retention policies.

mod policies;

//! Tests of retention policies.

#[cfg(test)]
mod batches;
mod policies;

//! Tests of audit logs.

#[cfg(test)]
mod chain;
mod one_session;

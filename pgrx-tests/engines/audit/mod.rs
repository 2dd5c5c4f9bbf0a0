//! Tests of audit logs.

mod one_session;

//! Tests of installation, monitoring, backup, replication and crash recovery.

mod scaling;
mod status;

//! Tests of installation, monitoring, backup, replication and crash recovery.

#[cfg(test)]
mod backup;
#[cfg(test)]
mod faults;
#[cfg(test)]
mod installation;
#[cfg(test)]
mod monitoring;
#[cfg(test)]
mod replication;
mod scaling;
mod status;

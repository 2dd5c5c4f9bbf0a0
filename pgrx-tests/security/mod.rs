//! Tests of what a role must not be able to read, write or run.

#[cfg(test)]
mod attacker;
mod attacks;
mod catalog;
#[cfg(test)]
mod fuzzer;
#[cfg(test)]
mod trust;

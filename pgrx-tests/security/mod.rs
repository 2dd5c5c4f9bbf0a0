//! Tests of what a role must not be able to read, write or run.
//!
//! Each module's `access_matrix.txt` covers every combination of table, operation and role. The
//! tests in this folder go further:
//!
//! - `catalog` lists every relation and function that guests can use, and fails on any other.
//! - `attacker` runs 10,000 random statements as a member, and 3,000 each as the owner of a space
//!   and as a guest, over all tables, views and functions. The short form runs a fifth of them. It
//!   compares the results, error messages included, with `attacker/rules.txt`, which was written
//!   separately from the policies.
//! - `attacker` also weakens each policy in turn, and checks that those statements detect the
//!   weakness. Tables that are also protected by a trigger are exempt.
//! - `attacker/bad_input.rs` writes NULL and invalid values into each column of each table. It
//!   calls every function with NULL, empty, huge and malformed values and other people's ids.
//! - `trust` checks that a superuser's call never runs an owner's code with superuser privileges.
//! - `attacks` checks that a caller's temporary type cannot run code inside a SECURITY DEFINER
//!   function.
//!
//! `pgrx-tests/clients/refusals.rs` compares the errors that an unrelated user receives before and
//! after a block, a ban or a consent.

mod attacks;
mod catalog;

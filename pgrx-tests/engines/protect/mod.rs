//! Tests of protected columns.

mod columns;

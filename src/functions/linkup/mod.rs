//! Implements `linkup_document_fault`, which validates the JSON documents of the linkup module by
//! parsing them into the types of [`document`].

#[allow(
    dead_code,
    reason = "documents are read into these types only to see whether they fit"
)]
mod document;

use crate::error::{self, required};
use crate::pg::limited::{Long, Short};
use crate::pg::utf8::Utf8;
use pgrx::prelude::*;

#[pg_extern(immutable, parallel_safe)]
fn linkup_document_fault(kind: Option<Short>, document: Option<Long>) -> Option<Utf8> {
    let kind = &*required(kind, "kind");
    let fault = document::fault(kind, document.as_deref().unwrap_or("null")).unwrap_or_else(|| {
        let known = document::KINDS.join(", ");
        error::raise(error::linkup::unknown_document(kind, &known))
    });
    fault.map(Utf8)
}

extension_sql_file!(
    "../../../sql/extension/linkup.sql",
    name = "linkup_comments",
    requires = [linkup_document_fault]
);

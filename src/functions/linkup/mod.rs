//! Native functions of the linkup module: they check the shapes of its JSON documents.

#[allow(
    dead_code,
    reason = "documents are read into these types only to see whether they fit"
)]
mod document;

use crate::error::{self, required};
use pgrx::prelude::*;

#[pg_extern(immutable, parallel_safe)]
fn linkup_document_fault(kind: Option<&str>, document: Option<&str>) -> Option<String> {
    let kind = required(kind, "kind");
    document::fault(kind, document.unwrap_or("null")).unwrap_or_else(|| {
        let known = document::KINDS.join(", ");
        error::raise(error::linkup::unknown_document(kind, &known))
    })
}

extension_sql_file!(
    "../../../sql/extension/linkup.sql",
    name = "linkup_comments",
    requires = [linkup_document_fault]
);

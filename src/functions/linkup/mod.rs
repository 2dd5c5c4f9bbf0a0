//! Native functions of the linkup module: they check the shapes of its JSON documents.

#[allow(
    dead_code,
    reason = "documents are read into these types only to see whether they fit"
)]
mod document;

use crate::error::{self, required};
use pgrx::prelude::*;

/// Returns where a JSON document departs from the shape of its kind, and how. NULL if it does not.
///
/// - `kind`: `fingerprint`, `activity_patterns`, `boundaries` or `brief`.
/// - `document`: JSON text. NULL is a fault.
///
/// Immutable, parallel safe. Errors: 22004 NULL for kind, 22023 no such kind.
///
/// ```sql
/// SELECT community_core.linkup_document_fault('fingerprint', '{"social_pace": {"range_value": 2, "confidence": 1}}');
/// ```
#[pg_extern(immutable, parallel_safe)]
fn linkup_document_fault(kind: Option<&str>, document: Option<&str>) -> Option<String> {
    let kind = required(kind, "kind");
    document::fault(kind, document.unwrap_or("null")).unwrap_or_else(|| {
        let known = document::KINDS.join(", ");
        error::raise(error::linkup::unknown_document(kind, &known))
    })
}

extension_sql!(
    r#"
COMMENT ON FUNCTION linkup_document_fault(text, text) IS
'Returns where a JSON document departs from the shape of its kind, and how; NULL if it does not. kind: fingerprint, activity_patterns, boundaries or brief; document: JSON text, NULL is a fault. Immutable, parallel safe. Errors: 22004, 22023. Example: SELECT community_core.linkup_document_fault(''boundaries'', ''{"no_thanks": "bars"}'')';
"#,
    name = "linkup_comments",
    requires = [linkup_document_fault]
);

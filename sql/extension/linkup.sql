-- The comments of the native functions of the linkup module.

COMMENT ON FUNCTION linkup_document_fault(text, text) IS
$$Returns where and how a JSON document departs from the shape of its kind, or NULL if it has that shape.

Arguments:
- kind: `fingerprint`, `activity_patterns`, `boundaries` or `brief`.
- document: JSON text. NULL is a fault.

Errors:
- 22001: `document` has more than 4 MB.
- 22004: `kind` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.linkup_document_fault('boundaries', '{"no_thanks": "bars"}');
$$;

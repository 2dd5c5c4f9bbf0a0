-- The comments of the native functions of the linkup module.

COMMENT ON FUNCTION linkup_document_fault(text, text) IS
$$Validates a JSON document against the schema for its kind. Returns the error and its location, or NULL if it is valid.

Arguments:
- kind: `fingerprint`, `activity_patterns`, `boundaries` or `brief`.
- document: JSON text. NULL is invalid.

Errors:
- 22001: `document` has more than 4 MB.
- 22004: `kind` is NULL.
- 22023: The kind is unknown.

Example:
SELECT community_core.linkup_document_fault('boundaries', '{"no_thanks": "bars"}');
$$;

-- The row triggers and the comments of the input engine.

CREATE FUNCTION apply_value_rules() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'apply_value_rules';
COMMENT ON FUNCTION apply_value_rules() IS
'Row trigger of create_value_rules: normalizes new and changed values. Errors: 23514 for a value that breaks its rule.';
CREATE FUNCTION explain_checks() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'explain_checks';
COMMENT ON FUNCTION explain_checks() IS
'Row trigger of create_value_rules: reports a violated CHECK constraint with its column and a readable message. Errors: 23514.';
COMMENT ON FUNCTION count_quota() IS
'Statement trigger of create_value_rules: counts a member''s new rows in quota_usage. Errors: P0001 above the quota.';

COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
$$Declares how the columns of a table are validated and normalized.

A further call adds to the declaration. The columns, checks and quota that it omits keep their rules, and a notice names them.
To end a rule, call `drop_value_rules`. On a module's table, the module's rules and quota remain. If a column is dropped or
renamed, a later column with its name gets its rule.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- columns: An object that maps columns to rules. A rule is a kind with an optional limit, such as `text 300`. The kinds are
  `text`, `name`, `code`, `slug`, `tag`, `currency`, `zone`, `email`, `phone`, `link`, `list`, `json` and `finite`.
- checks: An object that maps CHECK constraints to error messages, each beginning with a column name. Messages for
  value lists, ranges and lengths are generated automatically.
- quota: The daily quota that a member's new rows count against. The table must be in a module's schema.

Errors:
- 22004: A required argument is NULL.
- 22023: A rule or the quota is unknown, or would weaken that of the table's module.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: A rule does not fit the column's type.
- 428C9: A column is generated.
- 42P01: The table has a quota and is outside a module's schema.
- 55000: An inheritance child of the table has no rules.

Example:
SELECT community_core.create_value_rules('contacts', '{"email": "email", "note": "text 500"}');
-- This fails:
INSERT INTO contacts (id, email) VALUES (1, 'ada');
$$;

COMMENT ON FUNCTION drop_value_rules(regclass) IS
$$Removes the value rules and the quota of a table, except those of its module.

Arguments:
- table: A table owned by the caller.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.drop_value_rules('contacts');
SELECT count(*) FROM community_core.value_rules('contacts');
$$;

COMMENT ON FUNCTION value_rules(regclass) IS
$$Lists a table's value rules with their kinds and limits, and the CHECK constraints that have readable error messages.

Arguments:
- table: The table. If NULL, no rows are returned.

Errors:
- 42809: The relation is not a table.

Example:
SELECT column_name, kind, requirement FROM community_core.value_rules('contacts');
$$;

COMMENT ON FUNCTION clean_value(text, text) IS
$$Normalizes a value according to a rule. Returns NULL if the rule rejects the value.

Arguments:
- rule: A rule of `create_value_rules`.
- value: The text. If NULL, the result is NULL.

Errors:
- 22001: `value` has more than 4 MB.
- 22023: The rule is unknown.

Example:
SELECT community_core.clean_value('phone', '+351 910 000 004');
$$;

COMMENT ON FUNCTION email_spellings(text) IS
$$Internal. Returns the spellings of an e-mail address that reach the same mailbox: as given, and with its domain in Unicode and in
ASCII.

Arguments:
- address: The address. If NULL, the result is NULL.

Errors:
- 22001: `address` has more than 64 kB.

Example:
SELECT community_core.email_spellings('ada@xn--bcher-kva.example');
$$;

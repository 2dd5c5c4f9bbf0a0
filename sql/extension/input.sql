-- The row triggers and the comments of the input engine.

CREATE FUNCTION apply_value_rules() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'apply_value_rules';
COMMENT ON FUNCTION apply_value_rules() IS
'Row trigger of create_value_rules: cleans new and changed values. Errors: 23514 for a value that breaks its rule.';
CREATE FUNCTION explain_checks() RETURNS trigger LANGUAGE c AS 'MODULE_PATHNAME', 'explain_checks';
COMMENT ON FUNCTION explain_checks() IS
'Row trigger of create_value_rules: names the column and the rule of a CHECK constraint that the row breaks. Errors: 23514.';
COMMENT ON FUNCTION count_quota() IS
'Statement trigger of create_value_rules: counts a member''s new rows in quota_usage. Errors: P0001 above the quota.';

COMMENT ON FUNCTION create_value_rules(regclass, jsonb, jsonb, text) IS
'Declares what the columns of a table hold, replacing an earlier declaration. table: of the caller; columns: object from columns to rules, each a kind (text, name, code, slug, tag, currency, zone, email, phone, link, list, json, finite) and perhaps a limit; checks: object from CHECK constraints to sentences that begin with a column; quota: the daily quota for new rows, in a module''s schema. Volatile. Errors: 22004, 22023, 42501, 42703, 42804, 42P01. Example: SELECT community_core.create_value_rules(''contacts'', ''{"email": "email", "note": "text 500"}'')';
COMMENT ON FUNCTION drop_value_rules(regclass) IS
'Removes the value rules and the quota of a table. table: of the caller. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_value_rules(''contacts'')';
COMMENT ON FUNCTION value_rules(regclass) IS
'Lists the rules of a table: declared limits with their kind, and explained constraints with their name. NULL gives no rows. Stable. Errors: 42809. Example: SELECT * FROM community_core.value_rules(''forum.community_posts'')';
COMMENT ON FUNCTION clean_value(text, text) IS
'Returns a value as a column with the rule stores it, or NULL if the rule refuses it. rule: as in create_value_rules. NULL gives NULL. Immutable, parallel safe. Errors: 22023. Example: SELECT community_core.clean_value(''phone'', ''+351 910 000 004'')';
COMMENT ON FUNCTION email_spellings(text) IS
'Returns the spellings of an e-mail address that reach the same mailbox: as given, and with its domain in Unicode and in ASCII. NULL gives NULL. Immutable, parallel safe. Example: SELECT community_core.email_spellings(''ada@xn--bcher-kva.example'')';

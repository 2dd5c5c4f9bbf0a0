-- The comments of the functions for options.

COMMENT ON FUNCTION set_option(regclass, text, text) IS
$$Sets an option of an audit log, of an audited table, of a table of people, of a benchmark, of an adopted table, or of a table's retention policies.

Options are included in dumps, and are preserved when you repeat a feature's create call. Removing the feature removes
its options.

The call waits for transactions that are writing to the relation. It blocks new writers for slightly longer than
`deadlock_timeout`, then lets them proceed and retries. Setting `module_access` does not back off in this way.

Arguments:
- relation: A log, a benchmark's view, an adopted table, an audited table, a table of people, or a table with a retention policy. It must belong to the caller.
- name: One of the names that `options` lists for the relation.
- value: The new value. NULL resets the option to its default.

Errors:
- 22004: The relation or the name is NULL.
- 22023: The relation has no such option, or the value is invalid. The message lists the valid ones. `deleted_if` must be
  an immutable condition on the row's columns.
- 42501: The caller does not own the relation, or `module_access` would show the addresses of accounts to strangers.
- 55000: `compact_seals` is enabled before `ALTER EXTENSION UPDATE`, or while a session that is older than the library is
  connected. Or `is_actor` is enabled for a second table of one log, and neither has uuids as keys.
- 55P03: The relation could not be locked within `lock_timeout`.

Example:
SELECT community_core.set_option('staff_actions', 'lanes', '16');
SELECT name, value FROM community_core.options('staff_actions') WHERE is_set;
$$;

COMMENT ON FUNCTION options(regclass) IS
$$Lists the options that a relation has, with their values.

Arguments:
- relation: A log, a benchmark's view, an adopted table, an audited table, or a table with a retention policy. Any other relation has no options.

Returns: One row for each option. `value` is the effective value, `is_set` is false if that is the default, and `accepts`
describes the valid values.

Errors: None.

Example:
SELECT name, value, is_set FROM community_core.options('staff_actions');
$$;

COMMENT ON FUNCTION known_options() IS
'Internal. Lists the options of all features, for the reference.';

COMMENT ON FUNCTION stored_options() IS
'Trigger that does nothing. Its argument stores the options of its relation.';

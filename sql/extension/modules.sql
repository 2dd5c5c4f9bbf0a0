-- The comments of the installer's functions, and its event trigger.

COMMENT ON FUNCTION install_module(text, text, text) IS
$$Installs a module in a schema, or repairs it if it is installed already.

Everything happens in the caller's transaction. An existing table with the same name as one of the module's is adopted: it
keeps its rows, and roles that could use it keep their access to all rows. If any objects prevent the installation, a single
error lists them all. Each risk to your application raises a warning. `plan_module` previews both.

If an adopted table has columns of your own, or grants on single columns for app roles, the module gives app roles no access
to it until you set its option `module_access` to `on`. If a table with your own columns decides who has access and has rows,
the module withholds all access from app roles. Check the rows, then set the option to `trusted`, which keeps the table closed, or to `on`.

Arguments:
- module: `founders`, `forum`, `spaces`, `linkup` or `tenancy`.
- schema: The schema, which is created if it is missing. NULL means the module's name.
- part: For a module with parts, the last part wanted. NULL means the installed parts, or else all.

Returns: The schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.
- 23502, 23503, 23505, 23514: Stored rows violate a constraint of the module.
- 42501: Another role can create objects in the schema, or strangers could read the addresses that `tenancy` copies into `profiles`.
- 42710, 42804, 42809: Existing objects conflict with the module's.
- 55000: The schema contains another module, or schema `auth` lacks something that the module needs.

Example:
SELECT community_core.install_module('founders', schema => 'tenant_a');
$$;

COMMENT ON FUNCTION plan_module(text, text, text) IS
$$Performs a dry run of `install_module`: lists what it would add, replace, overwrite or omit, and what would prevent it.

It reads the tables that would be adopted. It installs the module in a scratch schema and rolls that back, so it cannot
run on a standby.

Arguments:
- module, schema, part: As for `install_module`.

Returns: One row for each object. `effect` is `stop` for an obstacle, `warn` for a danger to the application, `overwrite` for
stored values that change, `omit` for a policy or grant that would expose your own columns or rely on unconfirmed rows,
`replace` or `add`.
`kind`, `relation` and `name` identify the object as in `verify_module`. A new table has a single row, which also covers
the objects that belong to it. A `schema grant` is the USAGE that a role gets on an existing schema.

Errors:
- 22004: `module` is NULL.
- 22023: The module or part is unknown, or the schema is reserved.

Example:
CREATE SCHEMA app;
CREATE TABLE app.cohorts (id integer PRIMARY KEY);
SELECT effect, detail FROM community_core.plan_module('founders', 'app') WHERE effect = 'stop';
$$;

COMMENT ON FUNCTION remove_module(text, boolean, text) IS
$$Removes the triggers, policies, views and functions of a module, and on request its tables.

Adopted tables are left as they were before the installation, but keep row-level security if you have since added a grant
or a policy, or changed a policy. Other tables lose the defaults, CHECK constraints and indexes
that call a function of the module or the extension, so that they work without either. Their new ids are then random. A
notice lists what is dropped.

Removing a part preserves your changes to the other parts, as an upgrade does. Without `drop_data`, the call does nothing
for a module that is already removed.

Arguments:
- schema: A schema that contains a module.
- drop_data: Also drops the tables, and the schema if it is then empty. Otherwise the tables are retained, and app roles see
  none of their rows. NULL is false.
- part: Removes only this part, which must be the last installed one. NULL means the whole module.

Errors:
- 22004: `schema` is NULL.
- 22023: The module has no such part.
- 2BP01: Other modules or parts need it, or your own objects do, such as a policy that calls one of its functions.
- 42704: The module or part is not installed there.
- 55000: `drop_data` would drop an audit log under a legal hold, or a table that lacks the module's columns and may be your own.

Example:
SELECT community_core.remove_module('tenant_b', drop_data => true);
SELECT to_regnamespace('tenant_b');
$$;

COMMENT ON FUNCTION modules() IS
$$Lists the installed modules, with one row for each schema.

Returns: `rows` is PostgreSQL's estimate as of the last ANALYZE. `parts` are the installed parts.

Errors: None.

Example:
SELECT module, schema, version FROM community_core.modules();
$$;

COMMENT ON FUNCTION verify_module(text) IS
$$Lists the differences between a module's definition and its schema.

It finds missing or changed tables, columns, constraints, indexes, triggers, policies, views, functions and grants, as
well as disabled triggers and rewrite rules. Objects that the application added, and extended lists of allowed values, are
ignored. It only reads the catalogue.

Arguments:
- schema: A schema that contains a module. NULL means all of them.

Errors:
- 25006: The definition is recorded for another version; `migrate_modules()` records it again.
- 42704: The schema contains no module.

Example:
ALTER TABLE tenant_b.customers DISABLE ROW LEVEL SECURITY;
SELECT kind, relation, name, difference FROM community_core.verify_module('tenant_b');
$$;

COMMENT ON FUNCTION migrate_modules() IS
$$Upgrades every installed module to this version of the extension, and records its new definition.

It changes only what the release changed. Privileges, policies, defaults and feature settings that you customized are
preserved. A warning reports each object that both you and the release have changed. Work that grows with the amount of
data is left for `catch_up()`.

In a copy of a template, the modules can belong to a role other than the database owner. A superuser's call then first
transfers them to the database owner, together with your own objects in their schemas. None of their code runs as a
superuser. Nothing is transferred if the database owner is a superuser.

Returns: One row for each module. A module that fails is left unchanged, and its row has the error and its hint.

Errors:
- 55P03: A table could not be locked within `lock_timeout`, and nothing has changed.

Example:
SELECT module, schema, error FROM community_core.migrate_modules();
$$;

-- A procedure, because only a procedure can commit between batches.
CREATE PROCEDURE @extschema@.catch_up()
LANGUAGE plpgsql AS $$
BEGIN
    WHILE @extschema@.catch_up_batch() LOOP
        IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
            PERFORM community_core.require_commits('catch_up');
        END IF;
        COMMIT;
    END LOOP;
    IF EXISTS (SELECT FROM @extschema@.rollups() r WHERE NOT r.validated) THEN
        CALL @extschema@.validate_rollups();
    END IF;
END;
$$;

COMMENT ON PROCEDURE @extschema@.catch_up() IS
$$Runs the recounts and backfills that remain after an upgrade, while other sessions continue to read and write.

Then it validates the caller's rollups that were created with `validate => false`.

It commits after each batch, so an interrupted call loses nothing and the next one resumes. `maintain()` does the same
work, and `status()` lists what is left. A batch that is blocked by a lock releases its own locks, and retries after a pause.

Errors:
- 2D000: Work is left, and the call is inside a transaction block.
- 42501: The caller does not own the modules.
- 55P03: Another transaction has held a needed lock for a minute.

Example:
CALL community_core.catch_up();
SELECT count(*) AS steps FROM community_core.status() WHERE check_name = 'catch_up';
$$;

COMMENT ON FUNCTION catch_up_batch() IS
'Internal. Does one batch of catch_up(), and returns false if none was left. Volatile. Errors: 42501. Example: SELECT community_core.catch_up_batch()';
COMMENT ON FUNCTION install_chosen_modules() IS
'Internal. The last step of CREATE EXTENSION: installs the modules that the setting community_core.modules names, unless schema community_state exists. Volatile. Errors: those of install_module. Example: SELECT community_core.install_chosen_modules()';
COMMENT ON FUNCTION upgrade_modules() IS
'Internal. The last step of ALTER EXTENSION UPDATE: brings every installed module to this version. If one fails, nothing is upgraded. Volatile. Errors: those of install_module. Example: SELECT community_core.upgrade_modules()';
COMMENT ON FUNCTION update_updated_at_column() IS
'Row trigger BEFORE UPDATE: sets updated_at to now(), unless a rollup made the update. Error: 42703.';

-- Keeps default privileges from opening restored objects. ALTER TABLE creates identity sequences.
CREATE EVENT TRIGGER community_core_after_create ON ddl_command_end
    WHEN TAG IN ('CREATE TABLE', 'ALTER TABLE', 'CREATE VIEW', 'CREATE FUNCTION', 'CREATE PROCEDURE')
    EXECUTE FUNCTION @extschema@.after_create();
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;

COMMENT ON FUNCTION after_create() IS
'Event trigger function. In a restore, revokes default privileges on a new object of a feature or a module. Errors: None.';

COMMENT ON FUNCTION state_tables(text[]) IS
'Internal. Lists the tables of community_state, with the SQL that copies and deletes the rows of a tenant with these schemas. For scripts/move-tenant.';

-- Written by scripts/upgrade-script. Do not edit.
SELECT pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
DO $$
DECLARE
    stranger text;
BEGIN
    SELECT CASE r.role WHEN 0 THEN 'public' ELSE pg_get_userbyid(r.role) END INTO stranger
    FROM pg_namespace n CROSS JOIN LATERAL (
        SELECT n.nspowner UNION SELECT grantee FROM aclexplode(n.nspacl) WHERE privilege_type = 'CREATE'
        UNION SELECT proowner FROM pg_proc WHERE pronamespace = n.oid
        UNION SELECT oprowner FROM pg_operator WHERE oprnamespace = n.oid
    ) AS r (role)
    WHERE n.nspname = '@extschema@' AND r.role <> current_user::regrole
      AND NOT EXISTS (SELECT FROM pg_roles s WHERE s.oid = r.role AND s.rolsuper)
    LIMIT 1;
    IF stranger IS NOT NULL THEN
        RAISE EXCEPTION 'role % can create objects in schema @extschema@, which would run with the rights of every caller', stranger
            USING ERRCODE = 'insufficient_privilege', HINT = 'DROP SCHEMA @extschema@, then create the extension again.';
    END IF;
END
$$;
DO $$
DECLARE
    role text;
BEGIN
    FOREACH role IN ARRAY ARRAY['anon', 'authenticated', 'service_role'] LOOP
        IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = role) THEN
            BEGIN
                EXECUTE format('CREATE ROLE %I NOLOGIN NOINHERIT', role);
            EXCEPTION WHEN duplicate_object OR unique_violation THEN
                NULL; -- another database of this cluster was a moment faster
            END;
        END IF;
    END LOOP;
END
$$;
SELECT pg_catalog.set_config('search_path', '@extschema@, pg_temp', true);
ALTER EVENT TRIGGER community_core_after_create_view ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_ddl ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_before_drop_trigger ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_ddl ENABLE ALWAYS;
REVOKE EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
CREATE UNLOGGED TABLE IF NOT EXISTS @extschema@.deferred_work (relation oid, key bigint, PRIMARY KEY (relation, key));
DO $$
DECLARE
    grantee text;
BEGIN
    -- An update runs this file again.
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_trigger
                   WHERE tgrelid = '@extschema@.deferred_work'::regclass AND tgname = 'deferred_work') THEN
        CREATE CONSTRAINT TRIGGER deferred_work AFTER INSERT ON @extschema@.deferred_work
            DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION @extschema@.run_deferred_work();
        ALTER TABLE @extschema@.deferred_work ENABLE ALWAYS TRIGGER deferred_work;
    END IF;
    -- Default privileges must not open the table: a stored row would block its key, and a dump would name their roles.
    REVOKE ALL ON @extschema@.deferred_work FROM PUBLIC;
    FOR grantee IN SELECT DISTINCT a.grantee::regrole::text
                   FROM pg_catalog.pg_class c, pg_catalog.aclexplode(c.relacl) a
                   WHERE c.oid = '@extschema@.deferred_work'::regclass AND a.grantee <> c.relowner LOOP
        EXECUTE 'REVOKE ALL ON @extschema@.deferred_work FROM ' || grantee || ' CASCADE';
    END LOOP;
END
$$;
ALTER EVENT TRIGGER community_core_before_drop_extension ENABLE ALWAYS;
ALTER EVENT TRIGGER community_core_after_drop_extension ENABLE ALWAYS;
CREATE OR REPLACE PROCEDURE validate_rollups(parent regclass DEFAULT NULL)
LANGUAGE plpgsql AS $$
DECLARE
    step      record;
    place     text[];
    checked   bigint := 0;
    corrected bigint := 0;
    expected  bigint;
    told      timestamptz := '-infinity';
BEGIN
    IF pg_catalog.has_function_privilege('community_core.require_commits(pg_catalog.text)', 'EXECUTE') THEN
        PERFORM community_core.require_commits('validate_rollups');
    END IF;
    LOOP
        COMMIT;
        SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
        -- No operator of another role may run with the caller's rights. A COMMIT ends the setting.
        PERFORM pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true);
        SELECT * INTO step FROM community_core.validate_rollups_step(parent, place);
        EXIT WHEN NOT FOUND;
        place := step.next;
        checked := checked + step.checked;
        corrected := corrected + step.corrected;
        IF place IS NULL THEN
            RAISE NOTICE 'validated %: replaced % stored values in % parents', step.rollups, corrected, checked;
            checked := 0;
            corrected := 0;
        ELSIF step.checked > 0 AND cardinality(place) > 1 AND told < clock_timestamp() - interval '1 second' THEN
            -- The name of a rollup begins with its parent's. A table that was never analyzed has no reltuples.
            SELECT sum(CASE WHEN leaf.reltuples > 0 THEN leaf.reltuples::bigint ELSE pg_stat_get_live_tuples(leaf.oid) END)
            INTO expected
            FROM pg_class p, pg_class leaf
            WHERE p.relkind IN ('r', 'p') AND starts_with(step.rollups, format('%s.%I.', p.relnamespace::regnamespace, p.relname))
              AND leaf.oid = ANY (p.oid || ARRAY(SELECT relid::oid FROM pg_partition_tree(p.oid))) AND leaf.relkind = 'r';
            RAISE NOTICE 'validating %: this call has checked % of about % parents', step.rollups, checked, greatest(expected, checked);
            told := clock_timestamp();
        END IF;
    END LOOP;
END
$$;
COMMENT ON FUNCTION create_rollup(regclass, text, text, regclass, text[], text[], text, boolean, boolean, boolean) IS
$$Keeps a column of a parent table equal to an aggregate over its child rows.

The caller must own both tables. Clients that write to the child need no privileges on the parent. A notice reports how
many stored values were replaced. Call the function again to repair or change the rollup.

It warns about a missing index, another trigger that writes the column, and a trigger on the parent that needs a search
path. It also warns if the column has a unique index, has a foreign key without ON DELETE SET NULL or SET DEFAULT, or is an
integer column that stores an average. Finally, it warns if rollups form a cycle of tables, if the parent's rollups
differ in `at_commit`, or if a literal such as `'now'` or `'today'` becomes a fixed time.

Arguments:
- parent: The table that stores the value.
- column: The parent's column that stores the value. Without child rows, a count or sum is 0. Other aggregates use the
  column's default if it is a constant, and NULL otherwise.
- aggregate: `count(*)`, `count(x)`, `count(DISTINCT x)`, `sum(x)`, `avg(x)`, `min(x)`, `max(x)`, `first(x ORDER BY y)` or
  `last(x ORDER BY y)`. `x` and `y` are immutable expressions over the child's columns. `first` and `last` give the value
  of that row, even if it is NULL, and the child's primary key breaks ties. Each aggregate can have `FILTER (WHERE …)`.
  Except for `first` and `last`, it can be wrapped in `coalesce(…, constant)`, if the constant equals the value without child rows.
- child: The table whose rows are aggregated.
- child_key, parent_key: The columns by which a child refers to its parent. NULL means those of the one foreign key
  between the tables. Without a foreign key, `child_key` is required, and `parent_key` defaults to the primary key.
  If that key is an identity or has a volatile default, as in `user_stats (id serial, user_id UNIQUE REFERENCES users)`, a
  unique foreign key to the columns that `child_key` references is used instead.
- filter: A condition on the child's columns. Only matching rows are included. NULL includes all rows. If the
  aggregate has FILTER too, a row must match both conditions.
- protect: Ignore any value that an INSERT or UPDATE assigns to the column, even from the owner. Foreign key actions
  still apply.
- at_commit: Defer the parent's update until the transaction commits. Until then, the transaction sees the old value.
  This has no benefit if each statement is its own transaction.
- validate: Count the existing rows now, blocking writes. If false, call `validate_rollups` later. Until then, each write
  recounts the parent rows that it affects, `status()` reports the rollup, and `verify_counters` skips it.

Errors:
- 0A000: The aggregate is not in the list, `coalesce` has another constant, the child is a partition, or a table takes part in inheritance or has ON COMMIT
  DELETE ROWS.
- 22004: A required argument is NULL.
- 22023: The column's default is not 0 for a count or a sum, or a NOT NULL column has no constant default.
- 40001: Under REPEATABLE READ, another transaction has written newer rows.
- 42501: The caller does not own both tables, or a partition of the child has another owner.
- 42703: A column does not exist.
- 42710: The column already aggregates other rows.
- 42804: A column or a value has the wrong type.
- 42830: The tables do not have exactly one foreign key, or the parent's key is ambiguous or not unique.
- 42P17: An expression is not immutable.

Example:
SELECT community_core.create_rollup('topics', 'last_reply_at', 'max(created_at)', 'replies');
INSERT INTO replies VALUES (3, 2, 7, '2026-02-01');
SELECT id, last_reply_at FROM topics ORDER BY id;
$$;
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
$$Stores each pair of a table in one order: a trigger turns (b, a) into (a, b), and a CHECK enforces a < b.

It swaps the ids of existing rows where necessary, and warns that their direction is lost. It also warns about a missing
unique key, about columns whose names refer to one side of the pair, and about ids that are named like those of Django's
symmetrical many-to-many tables. The call and `status()` warn if the foreign keys of the two columns lead to no common column,
as with a buyer and a shop.

It sets both columns NOT NULL, unless the column's
foreign key is ON DELETE SET NULL or SET DEFAULT, or is deferrable without an action. If existing rows cause an error, its
hint contains a query that lists them. Calling it again repairs the trigger and the constraint.

Arguments:
- table: An ordinary or partitioned table owned by the caller.
- a, b: Two columns of the same sortable type.

Errors:
- 22004: A required argument is NULL.
- 23505: A pair exists in both orders and must be unique.
- 23514: A row pairs a person with themself.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The columns have different types.
- 42883: The type is not sortable.

Example:
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
INSERT INTO friendships VALUES (9, 4) RETURNING a, b;
$$;
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
$$Inserts a match exactly when two people have said yes to each other in the same scope.

The transaction that stores the second yes inserts the match. Until then, a yes can be withdrawn. The extension never
deletes a match. Choices that already exist are included. Each pair in which somebody says yes has a row in the internal
table `<choices>_mutual` (the side table), which only the owner can read.

Calling it again repairs the triggers, including after a rename. Like a migration that rewrites the choices, it also
creates the matches that the side table has not recorded, for example after a bulk load that bypassed the triggers.
Deleted matches do not return, unless the side table is lost or the ids have changed. The call never moves the side table.
To move it to another schema, call `drop_mutual_choice` first.

If the side table is in the same schema as the choices, PostgreSQL refuses to drop it separately. A dump does not preserve
this protection, so after a restore `doctor()` reports the table until `maintain()` or `protect_side_tables()` has run.
In a separate schema, only DROP with CASCADE can remove the side table. That raises a warning, and no matches are created
until you repeat this call.

The call and `status()` warn if the foreign keys of `chooser` and `target` lead to no common column, because equal ids of two
tables would make false matches.

A later choice fails with 23514 if a person chooses themself. Under REPEATABLE READ and SERIALIZABLE, it fails with
40001 if the other person chose at the same time.

Arguments:
- choices: An ordinary table owned by the caller, unique on (scope, chooser, target).
- scope: Columns of both tables that must be equal in the two choices, such as an event's id. Pass `'{}'` for none.
- chooser: The column of the person who chooses.
- target: The column of the chosen person.
- choice: A boolean column, in which true means yes.
- matches: A table of the same owner, unique on (scope, a, b). A CHECK, such as that of `create_canonical_pair`, must
  enforce a < b.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.
- 42703: A column does not exist.
- 42804: The column types are incompatible.
- 42P07: The name of the side table is taken.
- 42P16: A column is nullable.
- 55000: A constraint is missing, or `choices` has partitions or children.

Example:
SELECT community_core.create_mutual_choice('choices', '{event_id}', 'chooser', 'target', 'yes', 'matches');
INSERT INTO choices VALUES (1, 4, 9, true), (1, 9, 4, true), (1, 4, 7, true);
SELECT * FROM matches;
$$;
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
$$Rebuilds the internal side table of a mutual choice from the choices.

Call it if the side table is damaged. The event triggers call it after a change of types.

Arguments:
- choices: A table owned by the caller.
- make_matches: Also inserts the missing matches of pairs in which both people say yes, including deleted ones.

Returns: True if there was a side table.

Errors:
- 22004: A required argument is NULL.
- 42501: The caller does not own the table.

Example:
SELECT community_core.rebuild_mutual_choice('choices');
$$;
ALTER EVENT TRIGGER community_core_after_create ENABLE ALWAYS;
DO $$
DECLARE
    routine regprocedure;
    -- Release 0.4.0 brought this function, together with the grants to PUBLIC.
    lacks_public_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.benchmark_shares(text)'::regprocedure AND g.grantee = 'pg_database_owner'::regrole);
    -- Release 0.6.0 brought this function, together with the grants of log_functions.
    lacks_log_grants CONSTANT boolean := NOT EXISTS (
        SELECT FROM pg_catalog.pg_proc p, pg_catalog.aclexplode(p.proacl) g
        WHERE p.oid = '@extschema@.audit_feed'::regproc AND g.grantee = 'pg_database_owner'::regrole);
    -- Every role may call these. They act with the caller's rights on the log and the table.
    log_functions CONSTANT text[] := ARRAY[
        'audit_history', 'audit_feed', 'audit_row_at', 'audit_table_at', 'verify_recording', 'undo_transaction', 'restore_row'
    ];
    opened record;
    app_functions CONSTANT text[] := ARRAY[
        'request_claims', 'request_user', 'is_service', 'consent_gated', 'benchmark', 'benchmark_coverage', 'benchmark_position',
        'clean_value', 'email_spellings', 'search_vector', 'search_query', 'search_excerpt',
        'k_anonymous_count', 'k_anonymous_avg', 'k_anonymous_percentile',
        'linkup_setting', 'linkup_document_fault', 'forum_setting', 'spaces_setting', 'uuid_v7',
        'export_person', 'export_person_as_text',
        'is_anonymous_guest', 'canonical_pair', 'memoized', 'refuse', 'refuse_other_person'
    ];
BEGIN
    FOR routine IN
        SELECT p.oid FROM pg_catalog.pg_proc p
        JOIN pg_catalog.pg_namespace n ON n.oid = p.pronamespace
        JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_proc'::regclass AND d.objid = p.oid
        JOIN pg_catalog.pg_extension e
             ON d.refclassid = 'pg_catalog.pg_extension'::regclass AND d.refobjid = e.oid
        WHERE e.extname = 'community_core' AND n.nspname = '@extschema@'
          -- An update leaves the grants of existing functions alone.
          AND NOT EXISTS (SELECT FROM pg_catalog.aclexplode(p.proacl) g WHERE g.grantee = 'pg_database_owner'::regrole)
    LOOP
        EXECUTE pg_catalog.format(
            'REVOKE EXECUTE ON ROUTINE %s FROM PUBLIC, anon, authenticated, service_role',
            routine);
        EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO pg_database_owner', routine);
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) = ANY (app_functions || log_functions) THEN
            EXECUTE pg_catalog.format(
                'GRANT EXECUTE ON ROUTINE %s TO anon, authenticated, service_role', routine);
        END IF;
        -- Every role may call these too. One acts with the caller's privileges, and the other reads only its arguments.
        IF (SELECT proname FROM pg_catalog.pg_proc WHERE oid = routine) IN ('undo_changes', 'json_changes') THEN
            EXECUTE pg_catalog.format('GRANT EXECUTE ON ROUTINE %s TO PUBLIC, anon, authenticated, service_role', routine);
        END IF;
        -- In an update, undo_changes must not give back what the owner has revoked on undo_transaction. REVOKE would also
        -- change pg_init_privs, and dumps would then leave the revocation out.
        IF routine = '@extschema@.undo_changes'::regproc AND NOT lacks_log_grants THEN
            UPDATE pg_catalog.pg_proc p
            SET proacl = ARRAY(
                SELECT item FROM pg_catalog.unnest(p.proacl) AS item, pg_catalog.aclexplode(ARRAY[item]) g
                WHERE pg_catalog.has_function_privilege(
                    CASE WHEN g.grantee <> 0 THEN pg_catalog.pg_get_userbyid(g.grantee) ELSE 'public' END,
                    '@extschema@.undo_transaction'::regproc, 'EXECUTE'))
            WHERE p.oid = routine;
        END IF;
    END LOOP;
    IF NOT EXISTS (SELECT FROM pg_catalog.pg_namespace n, pg_catalog.aclexplode(n.nspacl) g
                   WHERE n.nspname = '@extschema@' AND g.grantee = 'pg_database_owner'::regrole) THEN
        GRANT USAGE ON SCHEMA @extschema@ TO pg_database_owner, anon, authenticated, service_role;
    END IF;
    IF lacks_public_grants THEN
        -- Indexes call this pure function as the role that writes the row, which may be any role of the application.
        GRANT EXECUTE ON FUNCTION @extschema@.search_vector(text, text, text, boolean) TO PUBLIC;
        -- These check SELECT on the benchmark's view, and answer about groups only.
        GRANT EXECUTE ON FUNCTION @extschema@.benchmark(text), @extschema@.benchmark_coverage(text),
            @extschema@.benchmark_shares(text) TO PUBLIC;
    END IF;
    FOR opened IN
        SELECT o.*, i.initprivs
        FROM (SELECT tableoid, oid, proowner, 'EXECUTE', 'FUNCTION ' || oid::regprocedure, pg_catalog.has_function_privilege('anon', oid, 'EXECUTE')
              FROM pg_catalog.pg_proc WHERE pronamespace = '@extschema@'::regnamespace AND proname = ANY (log_functions)
              UNION ALL
              SELECT tableoid, oid, nspowner, 'USAGE', 'SCHEMA @extschema@', pg_catalog.has_schema_privilege('anon', oid, 'USAGE')
              FROM pg_catalog.pg_namespace WHERE nspname = '@extschema@') AS o (classoid, objoid, owner, privilege, object, anon_has_it)
        LEFT JOIN pg_catalog.pg_init_privs i USING (classoid, objoid)
        WHERE lacks_log_grants
    LOOP
        IF opened.anon_has_it THEN
            EXECUTE pg_catalog.format('GRANT %s ON %s TO PUBLIC', opened.privilege, opened.object);
        END IF;
        -- GRANT in this script copies the application's own grants to pg_init_privs, and dumps would then leave them out.
        -- A skipped grant is listed too, so that a dump revokes it from the new installation.
        UPDATE pg_catalog.pg_init_privs i
        SET initprivs = pg_catalog.array_remove(opened.initprivs, item) || item
        FROM pg_catalog.makeaclitem(0, opened.owner, opened.privilege, false) AS item
        WHERE (i.classoid, i.objoid) = (opened.classoid, opened.objoid);
    END LOOP;
END
$$;
DO $$
DECLARE
    routine CONSTANT regprocedure := '@extschema@.benchmark_position(text)';
    item    CONSTANT aclitem := (
        SELECT g FROM pg_catalog.pg_init_privs i, pg_catalog.unnest(i.initprivs) g
        WHERE i.classoid = 'pg_catalog.pg_proc'::regclass AND i.objoid = routine AND pg_catalog.starts_with(g::text, '=') LIMIT 1);
BEGIN
    IF item IS NULL THEN
        RETURN;
    END IF;
    UPDATE pg_catalog.pg_init_privs SET initprivs = pg_catalog.array_remove(initprivs, item)
    WHERE classoid = 'pg_catalog.pg_proc'::regclass AND objoid = routine;
    UPDATE pg_catalog.pg_proc SET proacl = pg_catalog.array_remove(proacl, item) WHERE oid = routine AND item = ANY (proacl);
    IF FOUND THEN
        RAISE WARNING 'PUBLIC may no longer call @extschema@.benchmark_position, which tells about the person in the claim sub'
            USING DETAIL = 'The roles anon, authenticated and service_role, and the database owner, keep the privilege.',
                  HINT = 'If your application has a role of its own: GRANT EXECUTE ON FUNCTION @extschema@.benchmark_position(text) TO your_role';
    END IF;
END
$$;
SELECT @extschema@.upgrade_modules();

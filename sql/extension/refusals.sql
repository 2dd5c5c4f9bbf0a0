-- Policies for INSERT end with these functions, so that the error names the rule. PostgreSQL would
-- say only that the row violates a policy. They run after the rest of the policy has failed, so an
-- accepted row costs nothing more.

CREATE FUNCTION refuse(table_id oid, rule text, hint text) RETURNS boolean
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- A policy that the application has added may still accept the row.
    IF (SELECT count(*) FROM pg_policy p
        WHERE p.polrelid = table_id AND p.polpermissive AND p.polcmd IN ('a', '*')
          AND EXISTS (SELECT FROM unnest(p.polroles) AS role
                      WHERE CASE role WHEN 0 THEN true ELSE pg_has_role(current_user, role, 'USAGE') END)) > 1 THEN
        RETURN false;
    END IF;
    RAISE EXCEPTION '%', coalesce(rule, 'refused') USING ERRCODE = 'insufficient_privilege', HINT = coalesce(hint, '');
END;
$$;

COMMENT ON FUNCTION refuse(oid, text, text) IS
$$Internal. Raises an error with your own message, instead of PostgreSQL's generic row-level security error.

Write `WITH CHECK (… OR community_core.refuse(tableoid, …))`.

Arguments:
- table_id: The policy's table. If it has another policy for INSERT that may accept the row, the function returns false.
- rule: The error message. It should not reveal information about other people.
- hint: The error's hint, which should suggest one action.

Errors:
- 42501: The row is refused.

Example:
-- This fails:
SELECT community_core.refuse(0, 'only admins add customers', 'Ask an admin.');
$$;

CREATE FUNCTION refuse_other_person(table_id oid, column_name text) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT CASE WHEN @extschema@.request_user() IS NULL OR @extschema@.is_anonymous_guest()
                THEN @extschema@.refuse(table_id, 'nobody is signed in', 'Sign in first.')
                ELSE @extschema@.refuse(table_id, format('column "%s" must be the id of the person who is signed in', column_name),
                                        'Leave the column out: the database fills it in.') END;
$$;

COMMENT ON FUNCTION refuse_other_person(oid, text) IS
$$Internal. Rejects a row that references someone other than the caller, as `refuse` does.

Arguments:
- table_id: As for `refuse`.
- column_name: The column that references the person.

Errors:
- 42501: The row is refused.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
-- This fails:
SELECT community_core.refuse_other_person(0, 'author_id');
$$;

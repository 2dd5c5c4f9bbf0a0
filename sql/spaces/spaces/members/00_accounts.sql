-- Checks of the caller's account. A token stays valid after its account is soft-deleted, and an
-- anonymous sign-in has the role authenticated. Both get the access of a guest.

-- An application's auth.users may lack the column deleted_at. The unqualified name then refers to the
-- outer query's NULL, which is much cheaper than reading the row as JSON.
CREATE OR REPLACE FUNCTION @private@.is_closed_account(person_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM (SELECT NULL::timestamptz AS deleted_at) AS fallback
    WHERE (SELECT deleted_at IS NOT NULL FROM auth.users u WHERE u.id = is_closed_account.person_id);
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION @private@.is_closed_account(uuid) IS
    'Internal. Checks whether an account is soft-deleted. NULL gives false. Stable.';

CREATE OR REPLACE FUNCTION @private@.has_account() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.caller_id() IS NOT NULL AND NOT @private@.is_closed_account(auth.uid());
END;
$$;
COMMENT ON FUNCTION @private@.has_account() IS
    'Internal. Checks whether the caller is signed in, and is neither soft-deleted nor an anonymous sign-in. Stable.';

CREATE OR REPLACE FUNCTION @private@.require_account() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF auth.uid() IS NULL OR @private@.has_account() OR community_core.is_service() THEN
        RETURN true;
    ELSIF @private@.caller_id() IS NULL THEN
        RAISE EXCEPTION 'an anonymous sign-in is a guest, and cannot write'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in with a permanent account.';
    END IF;
    RAISE EXCEPTION 'account % is deleted', auth.uid()
        USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in with another account.';
END;
$$;
COMMENT ON FUNCTION @private@.require_account() IS
    'Refuses (42501) a soft-deleted account and an anonymous sign-in, and otherwise returns true. Stable. For policies and other functions.';
GRANT EXECUTE ON FUNCTION @private@.require_account() TO authenticated;

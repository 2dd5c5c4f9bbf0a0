-- Checks of the caller's account. A token stays valid after its account is deleted, and an
-- anonymous sign-in has the role authenticated. Both get the access of a guest.

CREATE OR REPLACE FUNCTION @private@.require_account() RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF auth.uid() IS NULL OR @private@.caller_id() IS NOT NULL OR community_core.is_service() THEN
        RETURN true;
    ELSIF community_core.is_anonymous_guest() THEN
        RAISE EXCEPTION 'an anonymous sign-in is a guest, and cannot write'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in with a permanent account.';
    END IF;
    RAISE EXCEPTION 'account % is deleted', auth.uid()
        USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in with another account.';
END;
$$;
COMMENT ON FUNCTION @private@.require_account() IS
    'Refuses (42501) a deleted or soft-deleted account and an anonymous sign-in, and otherwise returns true. Stable. For policies and other functions.';
GRANT EXECUTE ON FUNCTION @private@.require_account() TO authenticated;

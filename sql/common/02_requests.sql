-- The caller of a request, and the network address of its client.

CREATE OR REPLACE FUNCTION @private@.is_closed_account(person_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_living_account(person_id) IS FALSE;
END;
$$;
COMMENT ON FUNCTION @private@.is_closed_account(uuid) IS
    'Internal. Checks whether an account is soft-deleted. NULL gives false. Stable.';

-- Policies and SECURITY DEFINER functions call this instead of auth.uid(). Supabase gives an
-- anonymous sign-in an id and the role authenticated, and a token stays valid after its account is
-- deleted. A PL/pgSQL function that runs as the caller cannot name the private schema, so it relies
-- on the policies of the tables that it reads.
CREATE OR REPLACE FUNCTION @private@.caller_id() RETURNS uuid
LANGUAGE plpgsql STABLE PARALLEL SAFE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    caller CONSTANT uuid := auth.uid();
BEGIN
    RETURN CASE WHEN NOT community_core.is_anonymous_guest() AND community_core.is_living_account(caller) THEN caller END;
END;
$$;
COMMENT ON FUNCTION @private@.caller_id() IS
    'Internal. Returns the id of the signed-in caller, or NULL for a guest. A deleted or soft-deleted account is a guest, and so is an anonymous sign-in unless community_core.allow_anonymous_sign_ins is on. Stable.';
GRANT EXECUTE ON FUNCTION @private@.caller_id() TO anon, authenticated, service_role;

-- Each proxy appends the address that called it, so the client can invent all entries before those
-- of the trusted proxies. Any client of SQL can set request.headers to anything. A write must not
-- fail for that, hence OTHERS.
CREATE OR REPLACE FUNCTION @private@.forwarded_address(header text) RETURNS text
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    proxies CONSTANT integer := community_core.forum_setting('trusted_proxies');
    hops    text[];
BEGIN
    hops := string_to_array(nullif(current_setting('request.headers', true), '')::jsonb ->> header, ',');
    RETURN CASE WHEN proxies > 0 THEN nullif(left(btrim(hops[GREATEST(1, cardinality(hops) - proxies + 1)]), 500), '') END;
EXCEPTION WHEN out_of_memory THEN RAISE;
          WHEN OTHERS THEN RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.forwarded_address(text) IS
    'Internal. Returns the entry of a header that the outermost of community_core.trusted_proxies wrote, or NULL. Stable.';

-- The network address of a request's client.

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
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.forwarded_address(text) IS
    'Internal. Returns the entry of a header that the outermost of community_core.trusted_proxies wrote, or NULL. Stable.';

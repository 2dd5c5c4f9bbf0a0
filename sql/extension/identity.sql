-- The caller of a request, and the fields of a sign-up.

CREATE FUNCTION signup_field(metadata jsonb, key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN jsonb_typeof(metadata -> key) = 'string' THEN nullif(btrim(metadata ->> key, E' \t\n\r'), '') END;

COMMENT ON FUNCTION signup_field(jsonb, text) IS
$$Internal. Returns the trimmed text under a key of the sign-up metadata, or NULL if it is blank or not a string.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- key: The key.

Errors: None.

Example:
SELECT community_core.signup_field('{"name": " Ada "}', 'name');
$$;

CREATE FUNCTION signup_text(metadata jsonb, keys text[]) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN (SELECT signup_field(metadata, key) FROM unnest(keys) WITH ORDINALITY AS k (key, place)
        WHERE signup_field(metadata, key) IS NOT NULL ORDER BY place LIMIT 1);

COMMENT ON FUNCTION signup_text(jsonb, text[]) IS
$$Internal. Returns the first text in the sign-up metadata that is not blank, or NULL.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.
- keys: The keys, in the order in which they are tried.

Errors: None.

Example:
SELECT community_core.signup_text('{"name": "Ada"}', '{full_name,name}');
$$;

-- Dumps of earlier releases name this function in their grants.
CREATE FUNCTION signup_name_field(metadata jsonb, key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN metadata ->> key !~ '[^[:space:]]@[^[:space:]@]+[.][^[:space:]]' THEN signup_field(metadata, key) END;

COMMENT ON FUNCTION signup_name_field(jsonb, text) IS
'Internal. As signup_field, but NULL for a text with an e-mail address, which some providers send as the name.';

COMMENT ON FUNCTION signup_name(jsonb) IS
$$Internal. Returns the name that a person gave at sign-up, truncated to 100 characters, or NULL.

A value that contains an email address is ignored.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_name('{"full_name": "Ada"}');
$$;

COMMENT ON FUNCTION signup_picture(jsonb) IS
$$Internal. Returns the URL of the picture that a person gave at sign-up, or NULL if there is none or it would run code.

Arguments:
- metadata: The column `raw_user_meta_data` of `auth.users`.

Errors: None.

Example:
SELECT community_core.signup_picture('{"avatar_url": "https://example.org/a.png"}');
$$;

COMMENT ON FUNCTION is_service() IS
$$Internal. Checks whether the caller has the privileges of `service_role` or of the modules' owner.

Within a SECURITY DEFINER function it still checks the original caller.

Errors: None.

Example:
SET ROLE authenticated;
SELECT community_core.is_service();
$$;

COMMENT ON FUNCTION request_claims() IS
$$Returns the claims of the request, from the setting `request.jwt.claims`.

Returns: An object, which is empty if the claims are missing or malformed.

Errors: None.

Example:
SET request.jwt.claims = '{"email": "ada@example.org"}';
SELECT community_core.request_claims();
$$;

COMMENT ON FUNCTION request_user() IS
$$Internal. Returns the claim `sub` of the request if it is a uuid in the format of RFC 9562, or else NULL.

Errors: None.

Example:
SET request.jwt.claims = '{"sub": "11111111-1111-4111-8111-111111111111"}';
SELECT community_core.request_user();
$$;

COMMENT ON FUNCTION is_living_account(uuid) IS
'Internal. Returns true for an account in `auth.users`, false if it is soft-deleted, and NULL if there is none. The caller needs SELECT on that table. For the modules.';

COMMENT ON FUNCTION is_living_caller() IS
'Internal. Returns true only if the claim `sub` is a living account that is no anonymous guest. It can be false for such an account, so a policy uses it only to skip a slower check.';

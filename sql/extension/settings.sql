-- The comments of the functions that read settings.

COMMENT ON FUNCTION forum_setting(text) IS
$$Returns a setting of the forum or the founders module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address`, `trusted_proxies` or `checkin_days_back`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
$$;

COMMENT ON FUNCTION linkup_setting(text) IS
$$Returns a setting of the linkup module.

Arguments:
- name: The name after `community_core.linkup_`, such as `minimum_age`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.linkup_setting('otp_attempts');
$$;

COMMENT ON FUNCTION spaces_setting(text) IS
$$Returns a setting of the spaces module.

Arguments:
- name: The name after `community_core.spaces_`, such as `half_life_days`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.spaces_setting('comment_depth');
$$;

COMMENT ON FUNCTION is_anonymous_guest() IS
$$Checks whether the request's claim `is_anonymous` is true while the setting `community_core.allow_anonymous_sign_ins` is
off.

Errors: None.

Example:
SET request.jwt.claims = '{"is_anonymous": true}';
SELECT community_core.is_anonymous_guest();
$$;

COMMENT ON FUNCTION consent_gated(text) IS
$$Checks whether the database enforces consent of a category, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.consent_gated('benchmarks');
$$;

-- The update from 0.9.0 grants is_anonymous_guest to PUBLIC, unless a DBA has revoked it from anon.
-- finalize.sql grants only new functions. Delete this block once that upgrade script is frozen.
DO $$
DECLARE
    routine CONSTANT regproc := '@extschema@.is_anonymous_guest';
    public_grant aclitem;
    initial_grants aclitem[];
BEGIN
    SELECT pg_catalog.makeaclitem(0, p.proowner, 'EXECUTE', false), i.initprivs INTO public_grant, initial_grants
    FROM pg_catalog.pg_proc p
    JOIN pg_catalog.pg_init_privs i ON i.classoid = p.tableoid AND i.objoid = p.oid
    WHERE p.oid = routine;
    IF NOT FOUND OR public_grant = ANY (initial_grants) THEN
        RETURN;
    END IF;

    IF pg_catalog.has_function_privilege('anon', routine, 'EXECUTE') THEN
        GRANT EXECUTE ON FUNCTION @extschema@.is_anonymous_guest TO PUBLIC;
    END IF;
    -- That GRANT copies the application's own grants to pg_init_privs, and dumps would then omit
    -- them. A skipped grant is listed too, so that a dump revokes it from the new installation.
    UPDATE pg_catalog.pg_init_privs SET initprivs = initial_grants || public_grant
    WHERE classoid = 'pg_catalog.pg_proc'::regclass AND objoid = routine;
END
$$;

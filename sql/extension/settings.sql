-- The comments of the functions that read settings.

COMMENT ON FUNCTION forum_setting(text) IS
$$Internal. Returns a setting of the forum or the founders module.

Arguments:
- name: The name after `community_core.`: `popular_downloads`, `new_days`, `downloads_per_email`,
  `downloads_per_address`, `trusted_proxies` or `checkin_days_back`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.forum_setting('new_days');
$$;

COMMENT ON FUNCTION linkup_setting(text) IS
$$Internal. Returns a setting of the linkup module.

Arguments:
- name: The name after `community_core.linkup_`, such as `minimum_age`. If NULL, the result is NULL.

Errors:
- 22023: The setting is unknown.

Example:
SELECT community_core.linkup_setting('otp_attempts');
$$;

COMMENT ON FUNCTION spaces_setting(text) IS
$$Internal. Returns a setting of the spaces module.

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
$$Internal. Checks whether a consent category needs an explicit yes, by the setting `community_core.consent_gates`.

Arguments:
- category: The consent category. An unknown one needs a yes. If NULL, the result is NULL.

Errors: None.

Example:
SELECT community_core.consent_gated('benchmarks');
$$;

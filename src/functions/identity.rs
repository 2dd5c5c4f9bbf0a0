//! SQL functions that return the caller of a request, from the setting `request.jwt.claims`. A malformed claim makes
//! the request anonymous. It is never an error and never another person.

use crate::pg::{catalog, claims, keeper};
use pgrx::prelude::*;
use pgrx::{JsonB, Uuid};
use serde_json::Value;

extension_sql_file!(
    "../../sql/extension/prepare.sql",
    name = "prepare",
    bootstrap
);
extension_sql_file!("../../sql/extension/realtime.sql", name = "realtime");
extension_sql_file!(
    "../../sql/extension/refusals.sql",
    name = "refusals",
    // Two blocks that require one function would come in any order, and so change the package.
    requires = ["identity_comments"]
);

/// The claims of the request as an object; an empty one where there are none, or they are not a
/// JSON object that jsonb can hold. Stable, parallel safe; never an error.
///
/// ```sql
/// SELECT community_core.request_claims() ->> 'email';
/// ```
#[pg_extern(stable, parallel_safe)]
fn request_claims() -> JsonB {
    JsonB(Value::Object(claims::claims().unwrap_or_default()))
}

/// The person who is asking: the claim `sub` where it is a uuid, else NULL. Stable, parallel safe;
/// never an error.
///
/// ```sql
/// SELECT community_core.request_user();
/// ```
#[pg_extern(stable, parallel_safe)]
fn request_user() -> Option<Uuid> {
    claims::user()
}

/// Checks whether the caller is the service: it has the privileges of `service_role` or of the modules' owner. Within a
/// SECURITY DEFINER function it still judges the caller. Stable; never an error.
///
/// ```sql
/// SELECT community_core.is_service();
/// ```
#[pg_extern(stable, parallel_restricted)]
fn is_service() -> bool {
    let registry = catalog::find_named(c"community_state", c"module");
    keeper::is_service(registry.map_or(pg_sys::InvalidOid, |table| {
        catalog::owner(&catalog::open(table))
    }))
}

extension_sql!(
    r#"
-- signup_field, signup_name and signup_picture are single expressions, which PostgreSQL puts in place of their calls.
CREATE FUNCTION signup_field(metadata jsonb, key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN CASE WHEN jsonb_typeof(metadata -> key) = 'string' THEN nullif(btrim(metadata ->> key, E' \t\n\r'), '') END;
COMMENT ON FUNCTION signup_field(jsonb, text) IS
'Returns the text under a key of metadata, trimmed, or NULL if it is blank or no text. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_field(''{"name": "Ada"}'', ''name'')';
CREATE FUNCTION signup_text(metadata jsonb, keys text[]) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN (SELECT signup_field(metadata, key) FROM unnest(keys) WITH ORDINALITY AS k (key, place)
        WHERE signup_field(metadata, key) IS NOT NULL ORDER BY place LIMIT 1);
COMMENT ON FUNCTION signup_text(jsonb, text[]) IS
'Returns the first text in metadata, by the order of keys, that is not blank, or NULL. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_text(''{"name": "Ada"}'', ''{full_name,name}'')';
CREATE FUNCTION signup_name(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('name', left(coalesce(
    signup_field(metadata, 'full_name'), signup_field(metadata, 'name'), signup_field(metadata, 'display_name'),
    signup_field(metadata, 'user_name'), signup_field(metadata, 'preferred_username')), 100));
COMMENT ON FUNCTION signup_name(jsonb) IS
'Returns the name that a person gave at sign-up, at most 100 characters, or NULL. metadata: raw_user_meta_data of auth.users. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_name(''{"full_name": "Ada"}'')';
CREATE FUNCTION signup_picture(metadata jsonb) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE
RETURN clean_value('link 2000', coalesce(signup_field(metadata, 'avatar_url'), signup_field(metadata, 'picture')));
COMMENT ON FUNCTION signup_picture(jsonb) IS
'Returns the address of the picture that a person gave at sign-up; NULL if there is none or it runs code. metadata: raw_user_meta_data of auth.users. Immutable, parallel safe, never an error. Example: SELECT community_core.signup_picture(''{"avatar_url": "https://example.org/a.png"}'')';
-- Views call these with the reader's rights. They are granted here, because an update skips existing functions in finalize.sql.
REVOKE EXECUTE ON FUNCTION signup_field, signup_name, signup_picture FROM PUBLIC, anon;
GRANT EXECUTE ON FUNCTION signup_field, signup_name, signup_picture TO pg_database_owner, authenticated, service_role;
COMMENT ON FUNCTION is_service() IS
'Checks whether the caller has the privileges of service_role or of the modules'' owner, also within a SECURITY DEFINER function. Stable, never an error. Example: SELECT community_core.is_service()';
COMMENT ON FUNCTION request_claims() IS
'The claims of the request (setting request.jwt.claims) as an object; an empty one where there are none or they are malformed. Stable, parallel safe, never an error. Example: SELECT community_core.request_claims() ->> ''email''';
COMMENT ON FUNCTION request_user() IS
'The person who is asking: the claim sub where it is a uuid (RFC 9562 spelling), else NULL. Stable, parallel safe, never an error. Example: SELECT community_core.request_user()';
"#,
    name = "identity_comments",
    requires = [request_claims, request_user, is_service, clean_value]
);

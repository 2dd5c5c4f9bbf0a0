-- The parts of Supabase's schema auth that the modules use: the users, and functions that return
-- the caller.

COMMENT ON SCHEMA @schema@ IS
    'Users, and functions that return the caller, by the conventions of Supabase and PostgREST.';

CREATE TABLE users (
    id                 uuid        NOT NULL DEFAULT gen_random_uuid(),
    email              text,
    raw_user_meta_data jsonb       NOT NULL DEFAULT '{}',
    created_at         timestamptz NOT NULL DEFAULT now(),
    updated_at         timestamptz NOT NULL DEFAULT now(),
    deleted_at         timestamptz,
    CONSTRAINT users_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE users IS
    'One row per person who can sign in. Deleting it deletes the person''s data everywhere.';
CREATE UNIQUE INDEX users_email_key ON users (lower(email));

-- The bodies are strings, so that DROP EXTENSION CASCADE drops neither these functions nor the
-- policies that call them. They then fail until the extension is created again. Like Supabase's,
-- they are SQL functions without a SET clause, so that the planner can inline them into policies.
-- All names are schema-qualified, so the caller's search_path does not matter.
CREATE OR REPLACE FUNCTION jwt() RETURNS jsonb
    LANGUAGE sql STABLE PARALLEL SAFE
    AS $$ SELECT community_core.request_claims() $$;
COMMENT ON FUNCTION jwt() IS
    'The claims of the request; an empty object where there are none or they are malformed.';

CREATE OR REPLACE FUNCTION uid() RETURNS uuid
    LANGUAGE sql STABLE PARALLEL SAFE
    AS $$ SELECT community_core.request_user() $$;
COMMENT ON FUNCTION uid() IS
    'The caller''s id, from the claim sub; NULL for an anonymous or malformed request.';

CREATE OR REPLACE FUNCTION role() RETURNS text
    LANGUAGE sql STABLE PARALLEL SAFE
    AS $$ SELECT community_core.request_claims() OPERATOR(pg_catalog.->>) 'role' $$;
COMMENT ON FUNCTION role() IS
    'The role of the request, from the claim role; NULL without that claim.';

CREATE OR REPLACE FUNCTION email() RETURNS text
    LANGUAGE sql STABLE PARALLEL SAFE
    AS $$ SELECT community_core.request_claims() OPERATOR(pg_catalog.->>) 'email' $$;
COMMENT ON FUNCTION email() IS
    'The caller''s e-mail address, from the claim email; NULL without that claim.';

GRANT EXECUTE ON FUNCTION jwt(), uid(), role(), email() TO anon, authenticated, service_role;

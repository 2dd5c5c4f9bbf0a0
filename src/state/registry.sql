CREATE SCHEMA IF NOT EXISTS community_state;
-- Revoke any access that ALTER DEFAULT PRIVILEGES has given the app roles to the new schema.
DO $$
BEGIN
    EXECUTE 'REVOKE ALL ON SCHEMA community_state FROM ' || array_to_string('PUBLIC'::name || ARRAY(
        SELECT rolname FROM pg_roles WHERE rolname IN ('anon', 'authenticated', 'service_role')), ', ');
END $$;
COMMENT ON SCHEMA community_state IS
    'Which module is in which schema. Where this schema exists, CREATE EXTENSION community_core installs no module: in a restore the tables come with the dump.';

CREATE TABLE community_state.module (
    schema         text        CONSTRAINT module_pkey PRIMARY KEY,
    module         text        NOT NULL,
    parts          text[]      NOT NULL DEFAULT '{}',
    version        text        NOT NULL,
    server_version integer     NOT NULL,
    adopted        text[]      NOT NULL DEFAULT '{}',
    installed_at   timestamptz NOT NULL DEFAULT now(),
    removed_at     timestamptz,
    fingerprint    text
);
COMMENT ON TABLE community_state.module IS 'One row for each schema that holds a module.';
COMMENT ON COLUMN community_state.module.parts IS 'The installed parts of a module that has parts.';
COMMENT ON COLUMN community_state.module.server_version IS 'Major version of PostgreSQL whose way of writing definitions module_object holds.';
COMMENT ON COLUMN community_state.module.adopted IS 'Tables that were there before the module.';
COMMENT ON COLUMN community_state.module.removed_at IS 'Set while the tables stand without the rules, after remove_module.';

CREATE TABLE community_state.module_object (
    schema     text    NOT NULL CONSTRAINT module_object_schema_fkey
                       REFERENCES community_state.module (schema) ON DELETE CASCADE,
    origin     text    NOT NULL CONSTRAINT module_object_origin_check CHECK (origin IN ('module', 'kept', 'before', 'comment')),
    ordinal    integer NOT NULL,
    kind       text    NOT NULL,
    relation   text    NOT NULL,
    name       text    NOT NULL,
    definition text    NOT NULL,
    is_private boolean NOT NULL DEFAULT false,
    CONSTRAINT module_object_pkey PRIMARY KEY (schema, origin, ordinal)
);
COMMENT ON TABLE community_state.module_object IS 'Objects of each module as PostgreSQL writes them: verify_module compares the catalogue with this.';
COMMENT ON COLUMN community_state.module_object.origin IS 'module: what the module defines; kept: tables that stand without their rules; before: adopted tables as they were; comment: the module''s comments.';

CREATE TABLE community_state.maintenance (
    task        text        CONSTRAINT maintenance_pkey PRIMARY KEY,
    finished_at timestamptz NOT NULL,
    problem     text
);
COMMENT ON TABLE community_state.maintenance IS 'One row for each task of community_core.maintain(), a statement: when it last ended, and what it found.';

ALTER TABLE community_state.maintenance ENABLE ROW LEVEL SECURITY;
ALTER TABLE community_state.module ENABLE ROW LEVEL SECURITY;
ALTER TABLE community_state.module_object ENABLE ROW LEVEL SECURITY;

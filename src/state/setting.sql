CREATE TABLE community_state.setting (
    name          text NOT NULL,
    origin        text NOT NULL,
    database_name text NOT NULL,
    value         text NOT NULL,
    CONSTRAINT setting_pkey PRIMARY KEY (name, origin)
);
COMMENT ON TABLE community_state.setting IS 'The superuser settings of community_core that the database or the server''s configuration set. status() reports those that a copy of the database lacks.';
COMMENT ON COLUMN community_state.setting.origin IS 'Where the setting was set: the cluster''s system identifier and the database''s OID, followed by the timeline for a setting of the server.';
ALTER TABLE community_state.setting ENABLE ROW LEVEL SECURITY;

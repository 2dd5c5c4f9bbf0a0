-- Without maintain(), queued announcements would never be sent. Such a database goes on notifying everybody at once.
-- Table: notifications
CREATE TABLE IF NOT EXISTS @private@.unmaintained (
    since timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT unmaintained_pkey PRIMARY KEY (since)
);
ALTER TABLE @private@.unmaintained ENABLE ROW LEVEL SECURITY;
INSERT INTO @private@.unmaintained SELECT now() WHERE NOT EXISTS (SELECT FROM community_state.maintenance);

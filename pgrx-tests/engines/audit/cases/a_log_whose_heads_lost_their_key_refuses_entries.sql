-- modules: none
-- The primary key of a log's head table is dropped in replica mode, which bypasses the event
-- triggers. Then an entry is inserted.
SET search_path = public, community_core;
CREATE TABLE events (id bigserial PRIMARY KEY, note text);
SELECT create_audit_log('events');
SET session_replication_role = replica;
ALTER TABLE events_head DROP CONSTRAINT events_head_pkey;
RESET session_replication_role;
\set ON_ERROR_STOP off
INSERT INTO events (note) VALUES ('lost');
\set ON_ERROR_STOP on
SELECT test.holds(:'LAST_ERROR_MESSAGE' ~ 'its primary key is missing', :'LAST_ERROR_MESSAGE');
SELECT test.equal(count(*), 0, 'entries in the log') FROM events;

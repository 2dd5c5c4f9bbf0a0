-- The default log, which audit_tables and audit_changes create if the argument "log" is omitted.
CREATE TABLE <log> (
    id             bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    created_at     timestamptz NOT NULL DEFAULT now(),
    transaction_id xid8,
    table_schema   text        NOT NULL,
    table_name     text        NOT NULL,
    operation      text        NOT NULL,
    record_id      text,
    old_record_id  text,
    actor_id       text,
    role           text,
    context        text,
    old_data       jsonb,
    new_data       jsonb,
    happened_at    timestamptz DEFAULT clock_timestamp(),
    login          text        DEFAULT session_user,
    bulk_record_ids text[] COLLATE "C"
);
COMMENT ON TABLE <log> IS 'Changes of the recorded tables, with one chain for each. community_core.audit_history lists those of one row.';
COMMENT ON COLUMN <log>.record_id IS 'The primary key of the row, as a JSON array if it has several columns. NULL in a bulk entry.';
COMMENT ON COLUMN <log>.old_record_id IS 'The former primary key, if the UPDATE changed it.';
COMMENT ON COLUMN <log>.actor_id IS 'The claim sub of the setting request.jwt.claims.';
COMMENT ON COLUMN <log>.context IS 'The setting community_core.audit_context.';
COMMENT ON COLUMN <log>.happened_at IS 'The time at which the entry was written. created_at is the start of its transaction.';
COMMENT ON COLUMN <log>.login IS 'The role that opened the connection. SET ROLE does not change it.';
COMMENT ON COLUMN <log>.bulk_record_ids IS 'The present and former keys of the rows in a bulk entry.';
CREATE INDEX ON <log> USING gin (bulk_record_ids) WITH (fastupdate = off) WHERE bulk_record_ids IS NOT NULL;
CREATE INDEX ON <log> (record_id, table_name);
CREATE INDEX ON <log> (old_record_id) WHERE old_record_id IS NOT NULL;
-- Timestamps rarely repeat, so B-tree deduplication before each page split would be wasted work.
CREATE INDEX ON <log> (created_at, happened_at) WITH (deduplicate_items = off);
CREATE INDEX ON <log> (table_name, id) WHERE operation = 'DELETE';
-- Index a hash, which is smaller and faster to compare than the context. A context may also be too
-- long for a B-tree. The id makes each key unique, so deduplication is off.
CREATE INDEX ON <log> (hashtext(context), id) WITH (deduplicate_items = off) WHERE context IS NOT NULL;

-- modules: none
-- An audited table receives json values that jsonb cannot hold, and is then offered logs whose
-- columns would reject its entries. Finally an excluded column is renamed while follow_ddl is off.
SET search_path = public, community_core;
CREATE TABLE drafts (id int PRIMARY KEY, short json, whole json[], secret text);
SELECT audit_changes('drafts', exclude => '{secret}', erasable => false);
INSERT INTO drafts VALUES (1, '"\ud83d"', ARRAY['"\u0000"'::json]), (2, '{"a": "\ud83d\ude00"}', NULL), (3, '1e999999', NULL);
SELECT test.equal(array_agg(jsonb_typeof(new_data -> 'short') ORDER BY id), '{string,object,string}') FROM audit_log;
UPDATE drafts SET short = (repeat('[', 200) || repeat(']', 200))::json WHERE id = 1;
SELECT test.equal(min(old_data ->> 'short'), '"\ud83d"') FROM audit_history('drafts', '1');
DELETE FROM drafts;

CREATE FUNCTION record_in(columns text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE TABLE log (id serial PRIMARY KEY, %s)', columns);
    PERFORM create_audit_log(to_regclass('log'));
    PERFORM audit_changes('drafts', to_regclass('log'), exclude => '{secret}');
END $$;
SELECT test.fails(format('SELECT record_in(%L)', columns), '22023', 'mapping') FROM unnest(ARRAY[
    'record_id uuid', 'operation int', 'user_id date', 'new_data int', 'old_data jsonb NOT NULL', 'operation text, reason text NOT NULL',
    $$operation text CHECK (operation IN ('create', 'update'))$$, $$operation text GENERATED ALWAYS AS ('x') STORED$$]) AS columns;

SELECT record_in('record_id int NOT NULL, new_data jsonb');
SELECT test.fails('ALTER TABLE drafts ALTER id TYPE uuid USING NULL', '0A000', 'stop_audit_changes');
TRUNCATE drafts;
SELECT test.equal(array_agg(erasure ->> 'note'), '{table_truncated}') FROM log_seal;
SELECT test.equal(min(detail), NULL) FROM verify_audit();

SET community_core.follow_ddl = off;
ALTER TABLE drafts RENAME secret TO hidden;
SELECT test.fails($$INSERT INTO drafts (id, hidden) VALUES (1, 'x')$$, '42703', 'excludes column "secret"');
SELECT audit_changes('drafts', exclude => '{hidden}');
ALTER TABLE drafts ADD secret text;
INSERT INTO drafts (id, hidden, secret) VALUES (1, 'x', 'x');
SELECT test.equal(array_agg(new_data ?| '{secret,hidden}'), '{f}') FROM log;

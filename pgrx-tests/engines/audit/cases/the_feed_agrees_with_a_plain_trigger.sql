-- modules: none
-- slow
-- Random writes go to a table under "rows" and one under "changes". A PL/pgSQL trigger keeps the model.
SET search_path = public, community_core;
CREATE TABLE whole (id int PRIMARY KEY, plan text, extra jsonb);
CREATE TABLE partial (LIKE whole INCLUDING ALL);
SELECT audit_tables(), set_option('whole', 'record', 'rows') LIMIT 1;
CREATE TABLE model (entry serial, relation regclass, key text, old_key text, operation text, actor text, context text,
                    transaction_id text, changed_at timestamptz, changes jsonb, after jsonb);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO model (relation, key, old_key, operation, actor, context, transaction_id, changed_at, changes, after)
    SELECT TG_RELID, coalesce(NEW.id, OLD.id), OLD.id, TG_OP, current_setting('request.jwt.claims')::jsonb ->> 'sub',
           current_setting('community_core.audit_context'), pg_current_xact_id(), now(),
           jsonb_object_agg(key, jsonb_build_array(o.value, n.value)), to_jsonb(NEW)
    FROM jsonb_each(to_jsonb(OLD)) o FULL JOIN jsonb_each(to_jsonb(NEW)) n USING (key)
    WHERE o.value IS DISTINCT FROM n.value HAVING count(*) > 0;
    RETURN NULL;
END $$;
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON whole FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON partial FOR EACH ROW EXECUTE FUNCTION note();
CREATE FUNCTION pick(most int) RETURNS int RETURN 1 + floor(random() * most);
SELECT setseed(0.73);
DO $$
DECLARE
    target regclass;
    targets regclass[] := '{whole,partial}';
BEGIN
    FOR step IN 1..150 LOOP
        PERFORM set_config('request.jwt.claims', jsonb_build_object('sub', pick(3))::text, true),
                set_config('community_core.audit_context', 'request ''' || step / 20, true);
        FOREACH target IN ARRAY targets LOOP
            EXECUTE format((ARRAY[
                'INSERT INTO %s VALUES ($1, $2) ON CONFLICT DO NOTHING', 'INSERT INTO %s VALUES ($1) ON CONFLICT DO NOTHING',
                'UPDATE %s SET plan = nullif($2, 1) WHERE id <= $1', 'UPDATE %s SET extra = jsonb_build_array($2, ''"}'') WHERE id = $1',
                'UPDATE %s SET id = $2 WHERE id = $1 AND $2 NOT IN (SELECT id FROM %1$s)', 'DELETE FROM %s WHERE id = $1'])[pick(6)], target)
            USING pick(6), pick(6);
        END LOOP;
        COMMIT;
        IF step = 70 THEN
            ALTER TABLE partial RENAME TO "Partial";
            COMMIT;
        END IF;
    END LOOP;
END $$;

DO $$
DECLARE
    wanted model;
    size int;
    page text[];
    listed text[];
    last text;
BEGIN
    FOR round IN 1..60 LOOP
        SELECT * INTO wanted FROM model ORDER BY random() LIMIT 1;
        wanted := jsonb_populate_record(NULL::model, (SELECT jsonb_object_agg(key, value) FROM jsonb_each(to_jsonb(wanted))
                                                      WHERE random() < CASE WHEN key IN ('relation', 'key') THEN 0.6 ELSE 0.2 END));
        wanted.key := CASE WHEN wanted.relation IS NOT NULL THEN wanted.key END;
        size := pick(40);
        listed := '{}';
        last := NULL;
        LOOP
            SELECT array_agg((table_name::regclass, key, operation, actor, context, transaction_id, changed_at, changes)::text), min(entry::int)
            INTO page, last FROM audit_feed(coalesce(wanted.relation, 'public_audit.audit_log'), wanted.key, wanted.actor, wanted.context,
                                            wanted.operation, wanted.changed_at, wanted.transaction_id, last, size);
            listed := listed || page;
            EXIT WHEN cardinality(page) IS DISTINCT FROM size;
        END LOOP;
        PERFORM test.equal(listed, array_agg((relation, key, operation, actor, context, transaction_id, changed_at, changes)::text ORDER BY entry DESC), wanted::text)
        FROM model WHERE (relation = wanted.relation AND wanted.key IN (key, coalesce(old_key, key)) AND actor = wanted.actor AND context = wanted.context
                          AND operation = wanted.operation AND changed_at >= wanted.changed_at AND transaction_id = wanted.transaction_id) IS NOT FALSE;
    END LOOP;
END $$;

SELECT test.equal(count(*), 50) FROM audit_feed('public_audit.audit_log');
SELECT test.equal(count(*), (SELECT count(*) FROM model), 'version_at is the first time that shows each change')
FROM audit_feed('public_audit.audit_log', page_size => NULL) f JOIN model m ON m.entry::text = f.entry
WHERE audit_row_at(m.relation, f.key, f.version_at) IS NOT DISTINCT FROM m.after
  AND audit_row_at(m.relation, f.key, f.version_at - interval '1 microsecond') IS DISTINCT FROM m.after;

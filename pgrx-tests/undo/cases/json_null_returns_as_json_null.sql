-- modules: none
-- Columns of type json and jsonb have JSON's null in one row, and SQL NULL in another.
\ir ../reverting.sql
CREATE DOMAIN document AS jsonb;
CREATE TABLE plans (id int PRIMARY KEY, a jsonb, b json, c document CHECK (id <> 1 OR c IS NOT NULL));
SELECT audit_tables();
INSERT INTO plans VALUES (1, 'null', 'null', 'null'), (2, NULL, NULL, NULL);
CREATE VIEW state AS SELECT string_agg(plans::text, ' ' ORDER BY id) FROM plans;
\set start '(1,null,null,null) (2,,,)'

CREATE PROCEDURE undo_each(start text) LANGUAGE plpgsql AS $$
DECLARE
    statement text;
BEGIN
    FOREACH statement IN ARRAY ARRAY['DELETE FROM plans', $s$UPDATE plans SET a = '{"x": 1}', b = '1', c = '2'$s$,
                                     $s$UPDATE plans SET a = CASE WHEN a IS NULL THEN 'null'::jsonb END$s$] LOOP
        CALL mistake('0', statement);
        EXECUTE undo();
        PERFORM test.equal((TABLE state), start, statement), test.holds(preview('plans') ~ '^(plans . ({.*} )?already reverted;? ?)+$', statement);
    END LOOP;
END $$;
CALL undo_each(:'start');
SELECT set_option('plans', 'record', 'rows');
CALL undo_each(:'start');

ALTER TABLE plans RENAME a TO renamed;
UPDATE plans SET renamed = '1';
SELECT restore_row('plans', '1', '1'), restore_row('plans', '2', '2');
SELECT test.equal((TABLE state), :'start');

-- Only the stored entry of JSON's null has a mark.
SELECT test.equal(array_agg(new_data ? '' ORDER BY id), '{t, f}') FROM public_audit.audit_log WHERE id < 3;
SELECT test.equal(new_data, '{"id": 1, "a": null, "b": null, "c": null}'), test.equal(changed_columns, '{a, b, c, id}') FROM audit_history('plans', '1') WHERE entry = '1';
SELECT test.equal(audit_row_at('plans', '1', now()), to_jsonb(plans)) FROM plans WHERE id = 1;
SELECT test.equal(count(*), 0, 'marks in the feed') FROM audit_feed('plans', page_size => NULL) WHERE changes ? '';
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM verify_recording('plans');

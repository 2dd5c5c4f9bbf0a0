-- modules: none
-- A plain row trigger notes which columns each random UPDATE changed. The entries must agree with it.
CREATE TABLE staff (id int PRIMARY KEY, grade int, extra jsonb, salary numeric, pin text, born date);
CREATE TABLE expected (number serial, id int, mark jsonb);
INSERT INTO staff (id) SELECT generate_series(1, 5);
SELECT community_core.audit_tables('{staff}', exclude => '{staff.salary,staff.pin,staff.born}');
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO expected (id, mark)
    SELECT NEW.id, jsonb_object_agg(name, true) FILTER (WHERE to_jsonb(OLD) -> name <> to_jsonb(NEW) -> name)
    FROM unnest('{salary,pin,born}'::text[]) name;
    RETURN NULL;
END $$;
CREATE TRIGGER note AFTER UPDATE ON staff FOR EACH ROW
WHEN ((OLD.grade, OLD.extra) IS DISTINCT FROM (NEW.grade, NEW.extra)) EXECUTE FUNCTION note();

CREATE FUNCTION pick() RETURNS int VOLATILE RETURN nullif(floor(random() * 3)::int, 0);
SELECT setseed(0.25);
SELECT $$UPDATE staff SET grade = pick(), extra = (ARRAY['null', '1'])[pick()]::jsonb, salary = pick(), pin = pick(),
                          born = date '2000-01-01' + pick() WHERE random() < 0.4$$
FROM generate_series(1, test.short_or_long(40, 1000)) \gexec

SELECT test.equal(ARRAY(SELECT (record_id::int, nullif(jsonb_strip_nulls(new_data -> ''), '{}'))::text FROM public_audit.audit_log ORDER BY id),
                  ARRAY(SELECT (id, mark)::text FROM expected ORDER BY number));
SELECT test.holds(count(DISTINCT mark) > 5, 'many combinations occur') FROM expected;
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM community_core.verify_recording('staff');

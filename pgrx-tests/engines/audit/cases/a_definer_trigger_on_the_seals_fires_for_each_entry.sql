-- modules: none
-- The seal table has a BEFORE and an AFTER row trigger that record their calls in a SECURITY
-- DEFINER function. One statement inserts 50 audited rows.
CREATE TABLE shops (id integer PRIMARY KEY, name text);
SELECT community_core.audit_changes('shops');
CREATE TABLE calls (table_name text, timing text);

-- PostgreSQL keeps the role and the settings of such a function from one row to the next.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = public AS $$
BEGIN
    INSERT INTO calls VALUES (TG_TABLE_NAME, TG_WHEN);
    RETURN NEW;
END $$;
CREATE TRIGGER early BEFORE INSERT ON audit_log_seal FOR EACH ROW EXECUTE FUNCTION note();
CREATE TRIGGER late AFTER INSERT ON audit_log_seal FOR EACH ROW WHEN (NEW.chain IS NOT NULL) EXECUTE FUNCTION note();

INSERT INTO shops SELECT n, repeat('x', n) FROM generate_series(1, 50) AS n;
SELECT test.equal(array_agg(count), '{50,50}', 'calls of each trigger') FROM (SELECT count(*) FROM calls GROUP BY timing) AS counted;
-- The verification reports a trigger that could change seals.
SELECT test.equal(array_agg(fault), '{protection}') FROM community_core.verify_audit();
DROP TRIGGER early ON audit_log_seal;
DROP TRIGGER late ON audit_log_seal;
SELECT test.equal(count(*), 0, 'faults without the triggers') FROM community_core.verify_audit();

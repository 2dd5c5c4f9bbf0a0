-- modules: none
-- An invoice takes its gapless number from a default that updates an audited table of counters.
CREATE TABLE counters (name text PRIMARY KEY, used int NOT NULL);
INSERT INTO counters VALUES ('invoice', 0);
CREATE FUNCTION next_number() RETURNS int LANGUAGE sql AS 'UPDATE counters SET used = used + 1 RETURNING used';
CREATE TABLE invoices (id int GENERATED ALWAYS AS IDENTITY (START 500) PRIMARY KEY, number int NOT NULL DEFAULT next_number());
CREATE FUNCTION new_invoice() RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO invoices DEFAULT VALUES;
    RETURN lastval();
END $$;
SELECT count(*) FROM community_core.audit_tables();

SELECT test.equal(new_invoice(), 500, 'in a function');
WITH added AS (INSERT INTO invoices DEFAULT VALUES RETURNING id) SELECT count(*) FROM added;
SELECT test.equal(lastval(), 501, 'after a WITH query');

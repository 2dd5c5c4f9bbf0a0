-- modules: none
-- A deferred trigger requires that the postings add up to zero. One side of a wrong transfer is then changed again.
\ir ../reverting.sql
CREATE TABLE postings (id int PRIMARY KEY, amount int);
CREATE TABLE notes (id int PRIMARY KEY, posting int REFERENCES postings DEFERRABLE INITIALLY DEFERRED);
INSERT INTO postings VALUES (1, 0), (2, 0), (3, 0);
CREATE FUNCTION balance() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF (SELECT sum(amount) FROM postings) <> 0 THEN
        RAISE check_violation USING MESSAGE = 'the postings do not balance';
    END IF;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER balance AFTER UPDATE ON postings DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION balance();
SELECT audit_tables();
CALL mistake('0', 'UPDATE postings SET amount = 5 WHERE id = 1; UPDATE postings SET amount = -5 WHERE id = 2');

-- The caller's constraints are still deferred afterwards, and its own incomplete writes do not fail a preview.
BEGIN;
UPDATE postings SET amount = amount WHERE id = 3;
SELECT test.equal(preview('postings'), 'postings 1 {amount} reverted; postings 2 {amount} reverted');
INSERT INTO notes VALUES (1, 4);
SELECT test.equal(preview('postings'), 'postings 1 {amount} reverted; postings 2 {amount} reverted');
SELECT test.fails('SET CONSTRAINTS ALL IMMEDIATE', '23503');
INSERT INTO postings VALUES (4, 0);
COMMIT;
SELECT test.equal(count(*), 0, 'faults of the log') FROM verify_audit();

CALL later('1', 'UPDATE postings SET amount = -7 WHERE id = 2; UPDATE postings SET amount = 2 WHERE id = 3');
SELECT test.fails(revert('postings', dry_run => true), '23514', 'do not balance');

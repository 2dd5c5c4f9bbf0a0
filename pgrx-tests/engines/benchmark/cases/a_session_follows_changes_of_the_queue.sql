-- modules: none
-- One session keeps writing while the benchmark's queue gets a trigger, and is replaced by one for
-- another type of id.
\ir ../salaries.sql
SELECT publish();
UPDATE users SET salary = salary + 1 WHERE id = 1;

CREATE TABLE copies (subject bigint);
CREATE FUNCTION copy() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public.copies VALUES (NEW.subject); RETURN NEW; END $$;
CREATE TRIGGER copy AFTER INSERT ON pay_queue FOR EACH ROW EXECUTE FUNCTION copy();
UPDATE users SET salary = salary + 1 WHERE id = 2;
DROP TRIGGER copy ON pay_queue;
UPDATE users SET salary = salary + 1 WHERE id = 3;
SELECT test.equal(ARRAY(TABLE pay_queue ORDER BY 1), '{1,2,3}'), test.equal(ARRAY(TABLE copies), '{2}');

BEGIN;
UPDATE users SET salary = salary + 1 WHERE id = 4;
DROP VIEW pay_source, pay_consents;
ALTER TABLE users ALTER id TYPE text;
SELECT publish();
COMMIT;
UPDATE users SET salary = salary + 1 WHERE id = '5';
SELECT test.equal(ARRAY(TABLE pay_queue), '{5}');

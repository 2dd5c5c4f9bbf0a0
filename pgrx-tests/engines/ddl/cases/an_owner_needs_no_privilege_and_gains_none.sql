-- modules: none
-- A role without grants on the extension owns the tables of a counter, whose constraints fail if a
-- superuser evaluates them. The owner and then a superuser rename columns and change partitions.
SELECT 'migrator_' || pg_backend_pid() AS migrator \gset
CREATE ROLE :migrator;
CREATE SCHEMA app AUTHORIZATION :migrator;
SET ROLE :migrator;
CREATE FUNCTION app.is_ordinary() RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    ASSERT NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user), 'the owner''s code ran as a superuser';
    RETURN true;
END $$;
CREATE DOMAIN app.year AS int;
CREATE TABLE app.buyer (id int PRIMARY KEY, orders int NOT NULL DEFAULT 0 CHECK (app.is_ordinary()));
CREATE TABLE app.purchase (buyer_id int, year int) PARTITION BY LIST (year);
INSERT INTO app.buyer VALUES (1);
RESET ROLE;
SELECT community_core.create_counter('app.purchase', 'buyer_id', 'app.buyer', 'orders', filter => $$cardinality('{1}'::app.year[]) <= year$$);

SET ROLE :migrator;
-- Parsing the filter's constant now runs the owner's function.
ALTER DOMAIN app.year ADD CHECK (app.is_ordinary());
CREATE TABLE app.first AS SELECT 1 AS buyer_id, 1 AS year;
ALTER TABLE app.purchase ATTACH PARTITION app.first FOR VALUES IN (1);
ALTER TABLE app.buyer RENAME orders TO purchases;
INSERT INTO app.first VALUES (1, 1);
SELECT test.equal(purchases, 2, 'purchases after the migration by the owner') FROM app.buyer;

RESET ROLE;
ALTER TABLE app.purchase RENAME year TO season;
CREATE TABLE app.second PARTITION OF app.purchase FOR VALUES IN (2);
INSERT INTO app.second VALUES (1, 2);
DROP TABLE app.first;
SELECT test.equal(purchases, 1, 'purchases after a partition is dropped') FROM app.buyer;
DROP OWNED BY :migrator;
DROP ROLE :migrator;

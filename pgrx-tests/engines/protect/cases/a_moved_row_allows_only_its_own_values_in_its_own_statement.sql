-- modules: none
-- A trigger demotes each member who moves to the south, so that the row does not use its allowance.
CREATE TABLE members (id int, region text, role text NOT NULL DEFAULT 'member', is_paid boolean DEFAULT false) PARTITION BY LIST (region);
CREATE TABLE north PARTITION OF members FOR VALUES IN ('north');
CREATE TABLE south PARTITION OF members FOR VALUES IN ('south');
INSERT INTO members SELECT n, 'north', 'editor', n = 3 FROM generate_series(1, 3) AS n;
CREATE FUNCTION demote() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.role := 'member'; RETURN NEW; END $$;
CREATE TRIGGER demote BEFORE INSERT ON south FOR EACH ROW WHEN (NEW.id < 10) EXECUTE FUNCTION demote();
SELECT community_core.protect_columns('members', initial => '{is_paid}', functions => '{"role": "promote(id)"}');
GRANT ALL ON members TO anon;
SET ROLE anon;
BEGIN;
UPDATE members SET region = 'south' WHERE id = 1;
SELECT test.fails($$INSERT INTO members VALUES (11, 'south', 'editor')$$, '23514', 'role');
SELECT test.fails(format($$WITH moved AS (UPDATE members SET region = 'south' WHERE id = 2 RETURNING id)
                           INSERT INTO members SELECT 12, 'south', %s FROM moved$$, sent), '23514')
FROM (VALUES ($$'admin'$$), ($$'editor'$$), ($$'member', true$$)) AS rows (sent);
SELECT test.fails($$WITH added AS (INSERT INTO members VALUES (12, 'south', 'editor') RETURNING id)
                    UPDATE members SET region = 'south' FROM added WHERE members.id = 2$$, '23514', 'role');
COMMIT;
WITH added AS (INSERT INTO members VALUES (13, 'south') RETURNING id)
UPDATE members SET region = 'south' FROM added WHERE members.id = 3;
SELECT test.equal(members::text, '(3,south,member,t)') FROM members WHERE id = 3;

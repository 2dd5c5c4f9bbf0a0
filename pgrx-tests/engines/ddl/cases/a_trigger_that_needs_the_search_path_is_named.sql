-- modules: none
-- The parent table of a counter gets application triggers. One of them fires when the counter is
-- updated, and refers to a table without its schema, which is not in the derived search path.
\ir ../blog.sql
CREATE SCHEMA archive;
CREATE TABLE archive.versions (id int);
CREATE FUNCTION qualified() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN -- copies from post
    INSERT INTO archive.versions (id) VALUES (abs(OLD.id)); RAISE DEBUG 'update post'; RETURN NULL;
END $$;
CREATE FUNCTION unqualified() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO Versions VALUES (OLD.id); RETURN NULL; END $$;
CREATE TRIGGER qualified AFTER UPDATE ON post FOR EACH ROW EXECUTE FUNCTION qualified();
CREATE TRIGGER never_fired AFTER DELETE OR UPDATE OF id ON post FOR EACH ROW EXECUTE FUNCTION unqualified();
SELECT test.equal(problem, NULL) FROM community_core.counters();
CREATE TRIGGER keep_version AFTER UPDATE ON post FOR EACH ROW EXECUTE FUNCTION unqualified();
SELECT test.holds(problem LIKE 'trigger keep_version%') FROM community_core.counters();
SELECT test.fails('INSERT INTO comment VALUES (1)', '42P01');
SELECT hint FROM community_core.status() WHERE check_name = 'attachment' \gexec
INSERT INTO comment VALUES (1);
SELECT test.equal(max(detail), NULL) FROM community_core.status() WHERE level = 'error';

-- modules: none
-- The application has the default search path, and its tables are in schema blog. A trigger and a
-- CHECK of the rollup's parent use unqualified names.
CREATE SCHEMA blog;
CREATE SCHEMA lib;
CREATE TABLE events (origin text);
CREATE TABLE blog.posts (id int PRIMARY KEY, like_count int NOT NULL DEFAULT 0);
CREATE TABLE blog.likes (post_id int REFERENCES blog.posts);
CREATE INDEX ON blog.likes (post_id);
INSERT INTO blog.posts VALUES (1);
CREATE FUNCTION "Least"() RETURNS int LANGUAGE sql RETURN 0;
CREATE FUNCTION lib.is_valid(int) RETURNS boolean LANGUAGE sql AS 'SELECT $1 >= "Least"()';
ALTER TABLE blog.posts ADD CHECK (lib.is_valid(like_count));
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    -- Someone likes a post.
    INSERT INTO Events SELECT current_schema() FROM blog.likes LIMIT 1;
    RETURN NULL;
END $$;
CREATE TRIGGER announce AFTER UPDATE ON blog.posts FOR EACH ROW EXECUTE FUNCTION announce();
CREATE PROCEDURE attach() LANGUAGE sql AS $$SELECT community_core.create_rollup('blog.posts', 'like_count', 'count(*)', 'blog.likes')$$;

-- None of these namesakes changes what the functions find.
CREATE TABLE public.likes ();
CREATE TABLE lib.events (LIKE events);
CREATE FUNCTION blog."Least"(text) RETURNS int LANGUAGE sql RETURN 0;
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'a correct first use');
INSERT INTO blog.likes VALUES (1);
SELECT test.equal((TABLE public.events), 'blog', 'the current schema of the trigger');

GRANT CREATE ON SCHEMA lib TO PUBLIC;
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.holds(:'told' ~ 'function lib.is_valid\(integer\), which blog.posts uses, .* in schema lib, where other roles', :'told');
SELECT test.holds(:'told' !~ 'announce', 'the trigger does not need the unsafe schema');
SELECT substring(:'told' FROM 'ALTER FUNCTION [^\n]*') \gexec
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'the hint ends the warning about the unsafe schema');
REVOKE CREATE ON SCHEMA lib FROM PUBLIC;
ALTER FUNCTION lib.is_valid RESET search_path;

CREATE TABLE blog.events (LIKE events);
CREATE FUNCTION blog."Least"() RETURNS int LANGUAGE sql RETURN 100;
\set told `psql -XqAt -c "SET search_path = blog, public; CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'a caller that finds the same objects');
CREATE SCHEMA extensions;
\set told `psql -XqAt -c "SET search_path = public, extensions; CALL attach()" 2>&1`
SELECT test.holds(:'told' ~ 'uses blog.events instead of public.events', 'a missing schema does not hide the wrong table');
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.holds(:'told' ~ 'trigger announce [^\n]* uses blog.events instead of public.events', :'told');
SELECT test.holds(:'told' ~ 'function lib.is_valid[^\n]* uses blog."Least" instead of public."Least"', :'told');
SELECT hint[1] FROM regexp_matches(:'told', 'ALTER FUNCTION [^\n]*', 'g') AS hint \gexec
\set told `psql -XqAt -c "CALL attach()" 2>&1`
SELECT test.equal(:'told'::text, '', 'the hints end the warnings');
INSERT INTO blog.likes VALUES (1);
SELECT test.equal(count(*), 2, 'events in the intended table') FROM public.events;

-- doctor() reports a name that a later migration has put outside the path.
CREATE SCHEMA util;
CREATE FUNCTION util.zero() RETURNS int LANGUAGE sql RETURN 0;
SET search_path = public, util;
CREATE OR REPLACE FUNCTION lib.is_valid(int) RETURNS boolean LANGUAGE sql AS 'SELECT $1 >= zero()';
SELECT test.fails('INSERT INTO blog.likes VALUES (1)', '42883');
SELECT substring(string_agg(line, ' ') FROM 'To fix it:\s+(ALTER FUNCTION [^;]*;)') FROM community_core.doctor() AS report (line) \gexec
INSERT INTO blog.likes VALUES (1);
SELECT test.equal(problem, NULL) FROM community_core.attachments();

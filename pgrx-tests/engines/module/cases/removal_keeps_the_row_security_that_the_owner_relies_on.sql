-- The forum adopts a table without row-level security, which one role reads. The owner then changes
-- slow
-- its policies or grants, and removes the module.
\ir ../ordinary_owner.sql
CREATE TABLE community_posts (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), author_id uuid NOT NULL, content text NOT NULL, author_ip inet);
INSERT INTO community_posts (author_id, content) VALUES (test.id(1), 'Seeds'), (test.id(2), 'Soil');
GRANT SELECT, UPDATE ON community_posts TO :"reader";
SELECT community_core.install_module('forum', 'public');

SELECT 'SAVEPOINT change', change, $$SELECT community_core.remove_module('public')$$,
       format('SELECT test.equal(relrowsecurity, %L, %L) FROM pg_class WHERE relname = ''community_posts''', change <> 'SELECT', change),
       format('SET ROLE %I', role), format('SELECT test.equal(count(content), %s, %L) FROM community_posts', seen, change),
       format('SET ROLE %I', :'reader'), format('SELECT test.equal(count(*), %s, ''rows of the former reader'') FROM community_posts', former),
       'ROLLBACK TO change'
FROM (VALUES
    ('SELECT', :'reader', 2, 2),
    ($$GRANT SELECT ON community_posts TO anon; CREATE POLICY soil ON community_posts TO anon USING (content = 'Soil')$$, 'anon', 1, 2),
    ('GRANT SELECT (content) ON community_posts TO pg_monitor', 'pg_monitor', 0, 2),
    ($$ALTER POLICY update_as_before ON community_posts USING (content = 'Soil') WITH CHECK (true)$$, :'reader', 2, 2),
    ($$ALTER POLICY select_as_before ON community_posts USING (content = 'Soil')$$, :'reader', 1, 1)
) AS changes (change, role, seen, former) \gexec

-- A second adoption finds the row-level security in place, and its removal leaves the policies too.
CREATE POLICY nothing ON community_posts TO anon USING (false);
SELECT community_core.remove_module('public');
SELECT community_core.install_module('forum', 'public');
SELECT community_core.remove_module('public');
SET ROLE :"reader";
SELECT test.equal(count(*), 2, 'rows after the second removal') FROM community_posts;
ROLLBACK;

-- modules: all
-- slow
-- PostgreSQL refuses this for a table whose row type a function with a parsed body takes.
SELECT format('ALTER TABLE %s ADD own_rank integer NOT NULL DEFAULT 0', c.oid::regclass)
FROM pg_class c JOIN community_state.module m ON c.relnamespace = m.schema::regnamespace
WHERE c.relkind = 'r' AND has_table_privilege('authenticated', c.oid, 'SELECT') \gexec
SELECT test.equal(count(*), 0) FROM community_core.verify_module();

INSERT INTO auth.users (id, raw_user_meta_data) VALUES (test.id(1), '{"full_name": "Ada"}');
SELECT test.be(1);
INSERT INTO forum.community_posts (content) VALUES ('Hello');
SELECT test.equal(string_agg(a.display_name || p.own_rank, ', '), 'Ada0') FROM forum.community_posts p, forum.author(p) a;

-- modules: none
-- slow
-- One view with a direct and a linked consent runs over ids of three more types.
SELECT $$SELECT m.member_id, (SELECT sum(price) FROM orders o JOIN lines USING (order_id) WHERE o.member_id = m.member_id),
                EXISTS (SELECT FROM consenting_profiles p WHERE p.member_id = m.member_id) AND member_id NOT IN (TABLE opt_outs), 1
         FROM active_members m JOIN answers USING (member_id) WHERE granted$$ AS query,
       ARRAY['DELETE FROM permissions WHERE profile_id = id(14)', 'INSERT INTO opt_outs VALUES (id(7))', 'DELETE FROM members WHERE member_id = id(7)',
             'UPDATE answers SET granted = false WHERE member_id = id(7)', 'DELETE FROM lines WHERE order_id % 20 = 6', 'DELETE FROM permissions'] AS writes \gset
\set try 'SELECT follows(:''query'', VARIADIC :''writes''::text[]); DROP SCHEMA club CASCADE; RESET ROLE;'

\set id_type uuid
\ir ../club.sql
:try
\set id_type varchar(36)
\ir ../club.sql
:try
\set id_type small_id
\ir ../club.sql
:try

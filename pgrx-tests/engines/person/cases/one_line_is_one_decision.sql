-- modules: none
-- slow
-- Three tables have "createdBy", of which one looks secret, and one has a subtype. Orders have children at two depths.
\ir ../lines.sql
SET search_path = public, community_core;
CREATE TABLE users (id int PRIMARY KEY);
CREATE TABLE boards (id int PRIMARY KEY, "createdBy" int REFERENCES users);
CREATE TABLE "odd, cards" (id int PRIMARY KEY, "createdBy" int REFERENCES users);
CREATE TABLE tokens (id int PRIMARY KEY, "createdBy" int REFERENCES users);
CREATE TABLE orders (id int PRIMARY KEY, user_id int NOT NULL REFERENCES users);
CREATE TABLE kanbans (board_id int PRIMARY KEY REFERENCES boards, order_id int NOT NULL REFERENCES orders);
CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders);
CREATE TABLE engravings (id int PRIMARY KEY, item_id int NOT NULL REFERENCES items);
SELECT count(*) FROM declare_people('users');
SELECT test.equal(array_agg(tables ORDER BY line), ARRAY['"odd, cards" boards kanbans', 'items engravings', 'tokens'])
FROM (SELECT line, string_agg(substr(t, 8), ' ' ORDER BY place) AS tables FROM test.lines GROUP BY line) AS lines;

-- The statement covers no table of a later migration.
SELECT hint FROM status() WHERE check_name = 'personal_data' \gset
CREATE TABLE flags (id int PRIMARY KEY, "createdBy" int REFERENCES users);
SELECT replace(:'hint', $$NULL, ''$$ || ')', $$'own', '')$$) \gexec
SELECT test.equal(test.listed(), 'flags:createdBy items:order_id engravings:item_id tokens:createdBy');
SELECT test.equal(string_agg(column_name, ' '), 'board_id') FROM personal_data() WHERE table_name = 'public.kanbans' AND exported;

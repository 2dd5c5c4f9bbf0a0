-- Value rules, protected columns, canonical pairs and mutual choices.
SET community_core.side_schema = 'side';
CREATE TABLE leads (id serial PRIMARY KEY, team_id int, email text, phone text, views int DEFAULT 0);
CREATE UNIQUE INDEX ON leads (team_id, lower(email));
SELECT community_core.create_value_rules('leads', '{"phone": "phone"}');
SELECT community_core.protect_columns('leads', maintained => '{views}');
GRANT ALL ON leads, leads_id_seq TO authenticated;
CREATE TABLE guests (team_id int, email text, phone text);
CREATE FUNCTION folded(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN lower($1); END';
CREATE UNIQUE INDEX ON guests (team_id, folded(email)) NULLS NOT DISTINCT;
SELECT community_core.create_value_rules('guests', '{"phone": "phone"}');
CREATE TABLE clients (team_id int, email text, phone text);
CREATE UNIQUE INDEX ON clients (team_id, lower(email));
SELECT community_core.create_value_rules('clients', '{"phone": "phone"}');
ALTER TABLE clients ENABLE ROW LEVEL SECURITY;
CREATE POLICY own_team ON clients USING (team_id = 1);
GRANT ALL ON clients TO authenticated;
CREATE TABLE friendships (a int, b int, UNIQUE (a, b));
SELECT community_core.create_canonical_pair('friendships', 'a', 'b');
CREATE TABLE choices (event int, chooser int, target int, choice boolean, PRIMARY KEY (event, chooser, target));
CREATE TABLE matches (event int, a int, b int, UNIQUE (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'choice', 'matches');
-- data
INSERT INTO leads (team_id, email) SELECT 1, 'old' || n || '@example.org' FROM generate_series(1, <n>) n;
INSERT INTO guests SELECT team_id, email FROM leads;
INSERT INTO clients SELECT team_id, email FROM leads;
INSERT INTO friendships SELECT n + 1, n FROM generate_series(1, <n>) n;
INSERT INTO choices SELECT 1, n, n + 1, true FROM generate_series(1, <n>) n;
-- operations
all: INSERT INTO leads (team_id, email, phone) SELECT 1, '<i>.' || n || '@example.org', '+44 7400 ' || (100000 + n) FROM generate_series(1, <n> / 4) n
one: INSERT INTO guests VALUES (1, 'new<i>@example.org', '+44 7400 100000')
one: SET LOCAL ROLE authenticated; INSERT INTO clients VALUES (1, 'new<i>@example.org', '+44 7400 100000')
all: SET LOCAL ROLE authenticated; INSERT INTO clients SELECT 1, 'old' || n || '@example.org', '+44 7400 100000' FROM generate_series(1, <n> / 4) n ON CONFLICT (team_id, lower(email)) DO UPDATE SET phone = excluded.phone
one: INSERT INTO leads (team_id, email, phone) VALUES (1, 'old<i>@example.org', '+44 7400 100000') ON CONFLICT (team_id, lower(email)) DO UPDATE SET phone = excluded.phone
one: SET LOCAL ROLE authenticated; UPDATE leads SET views = 5, phone = '+44 7400 100000' WHERE id = <i>
one: INSERT INTO friendships VALUES (-<i>, -100)
one: INSERT INTO choices VALUES (1, <i> + 1, <i>, true)
one: DELETE FROM choices WHERE (event, chooser, target) = (1, <i>, <i> + 1)
all: INSERT INTO choices SELECT 1, n + 1, n, true FROM generate_series(<i>, <n>, 10) n
all: UPDATE choices SET choice = NOT choice WHERE chooser % 10 = <i>
all: SELECT community_core.rebuild_mutual_choice('choices')
all: SELECT community_core.create_mutual_choice('choices', '{event}', 'chooser', 'target', 'choice', 'matches')
all: SELECT community_core.create_canonical_pair('friendships', 'a', 'b')
all: CALL community_core.maintain()
all: SELECT community_core.status()

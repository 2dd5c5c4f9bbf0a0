-- A stored release holds these beside the sample rows: a second copy of a module, the other engines on tables of the
-- application, and the checkpoint and exports that it would keep outside.
SELECT community_core.install_module('forum', 'second');
INSERT INTO second.community_posts (author_id, content) SELECT id, 'Café number ' || right(id::text, 2) FROM auth.users;
INSERT INTO second.community_post_likes (post_id, user_id) SELECT id, author_id FROM second.community_posts;

CREATE TABLE shop.customers (id int PRIMARY KEY, name text, plan text, password_hash text, created_at timestamptz DEFAULT now());
CREATE TABLE shop.history (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, user_id uuid, operation text, table_name text,
                           record_id text, old_data jsonb, new_data jsonb, created_at timestamptz DEFAULT now());
SELECT community_core.create_audit_log('shop.history', erasable => '{user_id,old_data,new_data}');
SELECT community_core.audit_changes('shop.customers', 'shop.history', exclude => '{password_hash}');
SELECT community_core.protect_columns('shop.customers', server => '{created_at}');
INSERT INTO shop.customers VALUES (1, 'Ada', 'free', 'secret'), (2, 'Ben', 'free', 'secret');
ALTER TABLE shop.history ADD COLUMN channel text DEFAULT 'web';
UPDATE shop.customers SET plan = 'paid' WHERE id = 1;

CREATE TABLE shop.friends (a int, b int, PRIMARY KEY (a, b));
SELECT community_core.create_canonical_pair('shop.friends', 'a', 'b');
INSERT INTO shop.friends VALUES (2, 1);
CREATE TABLE shop.choices (event int NOT NULL, chooser int NOT NULL, target int NOT NULL, choice boolean NOT NULL, UNIQUE (event, chooser, target));
CREATE TABLE shop.contacts (event int NOT NULL, a int NOT NULL, b int NOT NULL, UNIQUE (event, a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('shop.choices', scope => '{event}', chooser => 'chooser', target => 'target',
                                           choice => 'choice', matches => 'shop.contacts');
INSERT INTO shop.choices VALUES (1, 7, 3, true), (1, 3, 7, true), (1, 7, 4, true);

CREATE TABLE shop.consent_preferences (user_id uuid, category text, enabled boolean, PRIMARY KEY (user_id, category));
CREATE TABLE shop.scores (user_id uuid PRIMARY KEY, score numeric, team text, observed_at timestamptz DEFAULT now());
INSERT INTO shop.scores SELECT md5(n::text)::uuid, 20 + n, 'team ' || n % 2 FROM generate_series(1, 60) AS n;
INSERT INTO shop.consent_preferences SELECT user_id, 'benchmarks', true FROM shop.scores;
SELECT community_core.create_benchmark('shop.by_team', 'SELECT user_id AS subject, score AS value, observed_at, team FROM shop.scores',
    dimensions => '{team}', minimum => 0, maximum => 100, watch => '{"shop.scores": "user_id"}');
SELECT community_core.refresh_benchmark('shop.by_team');

CREATE TABLE public.kept_checkpoint AS SELECT community_core.audit_checkpoint() AS checkpoint;
CREATE TABLE public.kept_exports AS
SELECT l.log, e.number, e.line FROM community_core.audit_logs() l, community_core.export_audit(l.log::regclass) WITH ORDINALITY AS e (line, number);

-- Creates the tables of costs.sh and everyday.sh in the schema :schema.
CREATE SCHEMA :schema; SET search_path = :schema;
CREATE TABLE posts (id int PRIMARY KEY, body text, likes int NOT NULL DEFAULT 0) WITH (fillfactor = 90);
CREATE TABLE likes (id bigserial PRIMARY KEY, post_id int NOT NULL REFERENCES posts ON DELETE CASCADE);
CREATE INDEX ON likes (post_id);
INSERT INTO posts SELECT n, repeat('x', 100), 1 FROM generate_series(1, :people) n;
INSERT INTO likes (post_id) SELECT id FROM posts;
CREATE TABLE accounts (id bigint PRIMARY KEY, name text, cents bigint);
INSERT INTO accounts SELECT n, 'customer ' || n, 0 FROM generate_series(1, :people) n;
CREATE TABLE choices (event int NOT NULL, chooser uuid NOT NULL, target uuid NOT NULL, choice boolean NOT NULL, UNIQUE (event, chooser, target));
CREATE TABLE matches (event int NOT NULL, a uuid NOT NULL, b uuid NOT NULL, UNIQUE (event, a, b), CHECK (a < b));
CREATE TABLE state (event int, low uuid, high uuid, low_yes boolean NOT NULL, high_yes boolean NOT NULL, PRIMARY KEY (event, low, high));

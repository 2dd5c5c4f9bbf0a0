-- Retention policies on audited tables. One deleted cart has a long history.
SET community_core.side_schema = 'side';
CREATE TABLE carts (id int PRIMARY KEY, items int, made_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE lines (id int PRIMARY KEY, cart_id int REFERENCES carts ON DELETE CASCADE);
CREATE TABLE visits (id int PRIMARY KEY, address text, made_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE logins (id int PRIMARY KEY, address text, made_at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON carts (made_at); CREATE INDEX ON lines (cart_id); CREATE INDEX ON visits (made_at); CREATE INDEX ON logins (made_at);
SELECT community_core.audit_tables('{carts, lines, visits}');
SELECT community_core.create_retention_policy('carts', 'made_at', '90 days', 'delete');
SELECT community_core.create_retention_policy('visits', 'made_at', '90 days', 'null', '["address"]');
SELECT community_core.create_retention_policy('logins', 'made_at', '90 days', 'anonymize', $${"address": "'gone'"}$$);
SELECT community_core.set_option('visits', 'erase_log', 'on');
-- data
INSERT INTO carts SELECT n, 0 FROM generate_series(0, <n> / 4) n;
INSERT INTO lines SELECT id, id FROM carts;
INSERT INTO visits SELECT n, 'address ' || n FROM generate_series(1, <n>) n;
INSERT INTO logins TABLE visits;
DO $$ BEGIN FOR n IN 1..<n> / 4 LOOP UPDATE carts SET items = n WHERE id = 0; END LOOP; END $$;
DELETE FROM carts WHERE id = 0;
-- operations
all: SELECT community_core.status()
all: SELECT community_core.metrics()
all: UPDATE visits SET made_at = '2020-01-01' WHERE id % 10 = <i>; SELECT community_core.apply_retention_batch('visits', 'null_made_at', 10000, now(), gen_random_uuid())
all: UPDATE logins SET made_at = '2020-01-01' WHERE id % 10 = <i>; SELECT community_core.apply_retention_batch('logins', 'anonymize_made_at', 10000, now(), gen_random_uuid())
all: SELECT community_core.set_option('carts', 'erase_log', 'on'); UPDATE carts SET made_at = '2020-01-01' WHERE id % 10 = <i>; SELECT community_core.apply_retention_batch('carts', 'delete_made_at', 10000, now(), gen_random_uuid())
all: SELECT community_core.retention_due()
all: CALL community_core.maintain()

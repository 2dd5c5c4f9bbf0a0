-- modules: none
-- An application's role gives its partitioned table away, and still owns the partition.
CREATE TABLE wallets (id int, region text, credit int DEFAULT 0, note text) PARTITION BY LIST (region);
CREATE TABLE wallets_north PARTITION OF wallets FOR VALUES IN ('north');
ALTER TABLE wallets OWNER TO anon;
ALTER TABLE wallets_north OWNER TO anon;
INSERT INTO wallets VALUES (0, 'north', 0, 'a long note');
SELECT community_core.protect_columns('wallets', maintained => '{credit}'), community_core.create_value_rules('wallets', '{"note": "text 3"}');
SET ROLE anon;
INSERT INTO wallets VALUES (1, 'north', 1);
RESET ROLE;
ALTER TABLE wallets OWNER TO authenticated;
GRANT ALL ON wallets TO anon;
SET ROLE anon;
INSERT INTO wallets VALUES (2, 'north', 2);
INSERT INTO wallets_north VALUES (3, 'north', 3);
SELECT test.fails($$UPDATE wallets SET note = 'shorter' WHERE id = 0$$, '23514');
SET ROLE authenticated;
INSERT INTO wallets VALUES (4, 'north', 4);
UPDATE wallets SET note = 'shorter' WHERE id = 0;
SELECT test.equal(array_agg(credit ORDER BY id), '{0, 1, 0, 0, 4}') FROM wallets;

-- A partition that is protected by itself exempts its own owner.
RESET ROLE;
SELECT community_core.unprotect_columns('wallets'), community_core.protect_columns('wallets_north', maintained => '{credit}');
SET ROLE anon;
INSERT INTO wallets VALUES (5, 'north', 5);
SELECT test.equal(credit, 5, 'credit') FROM wallets WHERE id = 5;

-- modules: none
-- The five balances add up to 0, but in no order do they in floating-point arithmetic.
CREATE TABLE accounts (id integer PRIMARY KEY, balance numeric);
INSERT INTO accounts VALUES (1, -1.1), (2, 1.5), (3, 2.4), (4, 0.9), (5, -3.7);
SELECT community_core.benchmark_table('figures', 'accounts', 'id', 'balance', 'true');
SELECT test.equal(max(average)::text, '0') FROM figures;
SELECT test.equal(max(true_average)::text, '0') FROM community_core.benchmark_accuracy('figures');

CREATE TABLE small AS SELECT id, balance * 1e-20 + 1e-21 AS balance FROM accounts;
ALTER TABLE small ADD PRIMARY KEY (id);
SELECT community_core.benchmark_table('tiny', 'small', 'id', 'balance', 'true');
SELECT test.equal(max(average), 1e-21, 'a small average of small values') FROM tiny;

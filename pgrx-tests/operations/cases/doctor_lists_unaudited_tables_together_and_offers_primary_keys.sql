-- modules: none
-- slow
-- Two audited schemas gain tables. Most have no primary key, and only some of their unique keys can
-- become one.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE talks (id int PRIMARY KEY);
CREATE SCHEMA shop CREATE TABLE orders (id int PRIMARY KEY);
SELECT audit_tables(), audit_tables(NULL, 'shop');
CALL maintain();
CREATE TABLE shop.coupons (id int PRIMARY KEY);
CREATE TABLE rooms (id int PRIMARY KEY);
CREATE TABLE seats (label text UNIQUE, talk int NOT NULL, "No" int NOT NULL, UNIQUE (talk, "No") INCLUDE (label));
CREATE TABLE guests (email text NOT NULL UNIQUE, badge int NOT NULL UNIQUE);
CREATE TABLE invites (token text NOT NULL UNIQUE);
CREATE TABLE visits (id int NOT NULL);
CREATE UNIQUE INDEX ON visits (id) WHERE id > 1;
INSERT INTO visits VALUES (1), (1);
CREATE TABLE clicks (day date) PARTITION BY RANGE (day);
CREATE VIEW new_keys AS
SELECT string_agg(conrelid::regclass || substr(pg_get_constraintdef(oid), 12), ', ' ORDER BY conname)
FROM pg_constraint WHERE contype = 'p' AND conrelid = ANY ('{seats,guests,invites,visits,clicks}'::regclass[]);

SELECT test.equal(count(*), 7, 'rows of status()') FROM test.warnings;
SELECT test.equal(test.headings(test.report()), 'Warning audit_new_table');
SELECT test.holds(min(hint) ~ '^[^:]*: ALTER TABLE public.seats ADD PRIMARY KEY', min(hint)) FROM test.warnings WHERE object = 'public.seats';
BEGIN;
SELECT hint FROM test.warnings \gexec
SELECT test.equal((TABLE new_keys), NULL, 'keys after the unchanged hints');
SELECT test.equal(count(*), 5, 'tables that need a decision') FROM test.warnings;
ROLLBACK;

SELECT test.sql_of(split_part(test.report(), 'with entries that cannot', 1)) \gexec
SELECT test.equal((TABLE new_keys), 'guests (badge), invites (id), seats (talk, "No"), visits (row_id)');
SELECT test.equal(test.warned(), 'warn audit_new_table public.clicks, warn audit_new_table shop.coupons');
SELECT test.holds(test.report() ~ 'Add a primary key to public.clicks');
SELECT test.offered(hint, 'skip') FROM test.warnings \gexec
SELECT test.equal(test.report(), 'No problems found.');

-- modules: none
-- slow
\setenv PGOPTIONS '-c search_path=public,community_core -c client_min_messages=warning'
SET search_path = public, community_core;
-- accounts gets its primary key too late to be erasable.
CREATE TABLE accounts (id int);
SELECT audit_changes('accounts');
ALTER TABLE accounts ADD PRIMARY KEY (id);
CREATE TABLE posts (id int, account_id int NOT NULL REFERENCES accounts ON DELETE CASCADE);
CREATE TABLE visits (account_id int NOT NULL REFERENCES accounts ON DELETE CASCADE);
CREATE TABLE prices (id int PRIMARY KEY);
CREATE VIEW named AS SELECT check_name, string_agg(object || ' ' || level, ', ') AS tables FROM status() GROUP BY 1;
\set said `psql -XAtqc "SELECT audit_changes('accounts'), audit_changes('prices')" 2>&1`
SELECT test.equal(:'said'::text, '|');
SELECT test.equal(min(tables), 'public.posts ok, public.visits ok') FROM named WHERE check_name = 'audit_coverage';

SELECT audit_changes('posts');
ALTER TABLE posts ADD PRIMARY KEY (id);
\set said `psql -XAtqc "SELECT audit_changes('visits')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +table public.visits has no primary key', :'said');

-- A restore may declare the people of these recordings. Repeated calls then warn.
SELECT test.fails($$SELECT declare_people('accounts')$$, '55000', 'not erasable');
SET LOCAL check_function_bodies = off \; SET LOCAL row_security = off \; SELECT declare_people('accounts');
\set said `psql -XAtqc "SELECT declare_people('accounts')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +audited table public.accounts .* not erasable' AND :'said' !~ 'table public.prices', :'said');
\set said `psql -XAtqc "SELECT audit_changes('posts')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: +audited table public.posts .* not erasable' AND :'said' !~ 'accounts', :'said');
SELECT test.equal(min(tables), 'public.accounts warn, public.posts warn, public.visits warn') FROM named WHERE check_name = 'audit_erasable';

-- An explicit choice ends the warning for good, and so does each hint.
\set said `psql -XAtqc "SELECT audit_changes('posts', erasable => false), audit_changes('posts')" 2>&1`
SELECT test.equal(:'said'::text, '|');
SELECT test.equal(min(tables), 'public.accounts warn, public.visits warn') FROM named WHERE check_name = 'audit_erasable';
SELECT hint FROM status() WHERE check_name = 'audit_erasable' \gexec
SELECT test.equal(min(tables), NULL) FROM named WHERE check_name IN ('audit_erasable', 'audit_coverage');
INSERT INTO accounts VALUES (1);
SELECT test.erase_at_commit();
DELETE FROM accounts;
SELECT test.equal((count(*), count(changes))::text, '(2,0)') FROM audit_feed('accounts');

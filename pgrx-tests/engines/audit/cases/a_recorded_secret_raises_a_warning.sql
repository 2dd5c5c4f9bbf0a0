-- modules: none
-- The table accounts has the columns password_hash and api_key, and audit_changes excludes only
-- api_key.
CREATE TABLE accounts (id int PRIMARY KEY, name text, password_hash text, api_key text);
\set said `psql -XAtqc "SELECT community_core.audit_changes('accounts', exclude => '{api_key}')" 2>&1`
SELECT test.equal(ARRAY(SELECT (regexp_matches(:'said', 'column "(\w+)" .* looks like a secret', 'gn'))[1]), '{password_hash}', :'said');

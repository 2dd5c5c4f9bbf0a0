-- modules: none
-- The log of members excludes password, api_token and bio. One UPDATE changes every password,
-- which makes no entry. Another changes every email, and is reverted with undo_transaction and restore_row.
\ir ../undoing.sql
CREATE TABLE members (id int PRIMARY KEY, email text, password text, api_token text, bio text);
INSERT INTO members VALUES (11, 'ada'), (12, 'bob');
SELECT audit_changes('members', exclude => '{password, api_token, bio}');
UPDATE members SET password = 'taken';
UPDATE members SET email = 'eve';
SELECT undo() || $$; SELECT community_core.restore_row('members', '11', '1')$$ AS calls \gset
\set said `psql -XAtqc :'calls' 2>&1`
SELECT test.equal(regexp_count(:'said', 'members keep their present secrets[^\n]*: api_token, password\n'), 2, :'said');

INSERT INTO members VALUES (13, 'cy');
SELECT undo() || $$; SELECT community_core.restore_row('members', '11', '1', '{"password": "new", "api_token": null}')$$ AS calls \gset
\set said `psql -XAtqc :'calls' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said');

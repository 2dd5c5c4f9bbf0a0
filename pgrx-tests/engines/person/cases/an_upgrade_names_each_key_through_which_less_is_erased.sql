-- release: 0.12.0
-- Ratings have two parties, and the etag of pages has the answer no. Only a namesake gives diaries and notes to the clerks.
SET search_path = market, community_core;
CREATE SCHEMA market;
CREATE TABLE traders (id int PRIMARY KEY);
CREATE TABLE clerks (id int PRIMARY KEY);
CREATE TABLE notices (id int PRIMARY KEY, author_id int NOT NULL REFERENCES clerks, body text);
CREATE TABLE diaries (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE notes (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE ratings (id int PRIMARY KEY, buyer_id int NOT NULL REFERENCES traders, seller_id int NOT NULL REFERENCES traders, status text, stars int);
CREATE TABLE pages (id int PRIMARY KEY, trader_id int REFERENCES traders, etag text, body text);
SELECT audit_tables(schema => 'market'), declare_people('traders'), declare_people('clerks');
SELECT declare_rows('ratings', 'buyer_id', 'own'), declare_rows('pages', 'trader_id', 'shared'), declare_rows('pages', 'etag', 'no');
SELECT declare_personal_data('diaries', 'author_id'), declare_personal_data('notes', 'author_id', exported => false);
CREATE FUNCTION test.named(said text) RETURNS text
RETURN (SELECT string_agg(found[2] || '.' || found[1], ' ') FROM regexp_matches(said, 'WARNING[^\n]*column "(\w+)" of market.(\w+) no', 'g') AS found);

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.equal(test.named(:'said'), 'diaries.author_id notes.author_id pages.trader_id ratings.seller_id');
SELECT test.holds(:'said' ~ 'in: etag\n' AND :'said' ~ 'in: status\n[^\n]*answer personal. The answer shared for "seller_id"', :'said');

SELECT test.holds(count(*) > 0, 'accounts are still exported') FROM export_person((SELECT id FROM auth.users LIMIT 1));
SELECT found[1] FROM regexp_matches(:'said', 'ids of market.clerks, run: ([^\n]*)', 'g') AS found \gexec
INSERT INTO clerks VALUES (1);
INSERT INTO diaries VALUES (1, 1, 'diary');
INSERT INTO notes VALUES (1, 1, 'note');
SELECT test.equal(string_agg(data ->> 'body', ' '), 'diary') FROM export_person_of('clerks', '1');
DELETE FROM notes;
DELETE FROM clerks;
SELECT test.equal(count(changes), 0, 'entries of notes with values') FROM audit_feed('notes');

\set said `psql -qXAt -c "SELECT FROM community_core.migrate_modules()" 2>&1`
SELECT test.equal(test.named(:'said'), NULL, 'warnings of a later call');

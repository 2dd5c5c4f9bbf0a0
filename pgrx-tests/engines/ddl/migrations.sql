-- The columns of the matrix. renames: old and new names for the probe. refused: the engines that cannot follow.
-- needs: other, partitions, or NULL.
CREATE TABLE test.migration (needs text, statements text, renames text[], refused text[]);
INSERT INTO test.migration VALUES
(NULL, 'ALTER TABLE app.item RENAME TO "Odd ""name"""', ARRAY['item', '"Odd ""name"""'], '{}'),
(NULL, 'ALTER TABLE app.item RENAME TO thing; CREATE VIEW app.item AS TABLE app.thing', '{item, thing}', '{}'),
(NULL, 'ALTER TABLE app.item SET SCHEMA far', '{app.item, far.item}', '{}'),
(NULL, 'ALTER SCHEMA app RENAME TO renamed', '{app, renamed}', '{}'),
(NULL, 'ALTER TABLE app.item RENAME who TO "Who"', ARRAY['who', '"Who"'], '{log}'),
(NULL, 'ALTER TABLE app.item RENAME note TO remark; ALTER TABLE app.item RENAME amount TO price', '{amount, price}', '{log}'),
(NULL, 'ALTER TABLE app.item RENAME whom TO target; ALTER TABLE app.item RENAME made TO at; ALTER TABLE app.item RENAME year TO season',
 '{whom, target}', '{log}'),
(NULL, $$ALTER TYPE app.status RENAME VALUE 'live' TO 'open'$$, '{live, open}', '{log}'),
(NULL, 'ALTER TYPE app.status RENAME TO phase; ALTER FUNCTION app.is_valid SET SCHEMA far', '{}', '{}'),
(NULL, 'ALTER TABLE app.item ALTER id TYPE bigint, ALTER note TYPE text', '{}', '{}'),
(NULL, 'ALTER TABLE app.item ALTER who TYPE bigint USING who::bigint', '{}', '{benchmark}'),
(NULL, 'ALTER TABLE app.item ALTER who TYPE bigint, ALTER whom TYPE bigint, ALTER year TYPE bigint', '{}', '{benchmark}'),
(NULL, 'ALTER TABLE app.item ALTER amount TYPE int USING amount * 2', '{}', '{log, benchmark}'),
(NULL, 'ALTER TABLE app.item ADD extra int DEFAULT 5; ALTER TABLE app.item ALTER extra DROP DEFAULT', '{}', '{}'),
(NULL, 'INSERT INTO app.item (id, who, whom) VALUES (3, 3, 30); ALTER TABLE app.item ADD extra int, ALTER note TYPE varchar(99)', '{}', '{}'),
(NULL, 'ALTER TABLE app.item DROP spare CASCADE', '{}', '{log}'),
(NULL, 'ALTER TABLE app.item DROP note CASCADE', '{}', '{log, retention}'),
(NULL, 'ALTER TABLE app.item DROP made CASCADE', '{}', '{log, retention, benchmark}'),
(NULL, 'ALTER TABLE app.item RENAME amount TO former; ALTER TABLE app.item ADD amount bigint DEFAULT 7; ALTER TABLE app.item DROP former CASCADE',
 '{}', '{log, benchmark}'),
(NULL, 'DROP FUNCTION app.is_valid', '{}', '{counter, retention}'),
(NULL, 'CREATE TABLE app.fresh (LIKE app.item INCLUDING ALL); ALTER TABLE app.item RENAME TO former; ALTER TABLE app.fresh RENAME TO item',
 '{}', '{counter, log, recording, pair, choice, protection, retention, benchmark}'),
(NULL, 'ALTER TABLE app.item OWNER TO pg_database_owner', '{}', '{counter, recording, choice, retention, benchmark}'),
('other', 'ALTER TABLE app.item OWNER TO pg_database_owner; ALTER TABLE app.other OWNER TO pg_database_owner;
           ALTER TABLE IF EXISTS app.retention_log OWNER TO pg_database_owner', '{}', '{}'),
('other', 'ALTER TABLE app.other RENAME TO partner', '{other, partner}', '{}'),
('other', 'ALTER TABLE app.other SET SCHEMA far', '{app.other, far.other}', '{}'),
('other', 'ALTER TABLE app.other RENAME part TO piece', '{part, piece, enabled, piece}', '{}'),
('other', 'ALTER TABLE app.other DROP part CASCADE', '{}', '{counter, recording, choice, retention, benchmark}'),
('other', 'DROP TABLE app.other', '{}', '{counter, recording, choice, retention, benchmark}'),
('partitions', 'CREATE TABLE far.late PARTITION OF app.item DEFAULT', '{INTO app.item, INTO far.late}', '{}'),
('partitions', 'CREATE TABLE app.late (LIKE app.item INCLUDING ALL); INSERT INTO app.late (id, who, whom) VALUES (10, 3, 30);
                ALTER TABLE app.item ATTACH PARTITION app.late DEFAULT', '{INTO app.item, INTO app.late}', '{}'),
('partitions', 'CREATE TABLE app.late PARTITION OF app.item DEFAULT; ALTER TABLE app.item DETACH PARTITION app.early;
                INSERT INTO app.early (id, who, whom) VALUES (4, 12, 30)', '{}', '{}'),
('partitions', 'CREATE TABLE app.late PARTITION OF app.item DEFAULT; DROP TABLE app.early', '{}', '{}'),
('partitions', 'CREATE TABLE app.late PARTITION OF app.item DEFAULT; ALTER TABLE app.item RENAME who TO person_id;
                ALTER TABLE app.item RENAME TO thing', '{INTO app.item, INTO app.late, item, thing, who, person_id}', '{}'),
('partitions', 'CREATE TABLE app.late PARTITION OF app.item DEFAULT; ALTER SCHEMA app RENAME TO renamed',
 '{INTO app.item, INTO app.late, app, renamed}', '{}');

-- modules: none
-- slow
-- A row's primary key stays in the log after an erasure, so it should be no address and no reference to a person.
\ir ../report.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE fans (id int PRIMARY KEY);
CREATE TABLE orders (id int PRIMARY KEY, fan_id int NOT NULL REFERENCES fans ON DELETE CASCADE);
CREATE TABLE subscribers (email text PRIMARY KEY);
CREATE TABLE colours (name text PRIMARY KEY);
SELECT audit_tables(), declare_people('fans');
CREATE TABLE mailboxes (email varchar(200) NOT NULL UNIQUE);
CREATE TABLE likes (image_id int NOT NULL, fan_id int NOT NULL REFERENCES fans, UNIQUE (image_id, fan_id));
CREATE TABLE views (image_id int NOT NULL, user_id int NOT NULL, UNIQUE (image_id, user_id));
CREATE TABLE parcels (order_id int NOT NULL UNIQUE REFERENCES orders ON DELETE CASCADE);
CREATE TABLE tags (image_id int NOT NULL, tag_id int NOT NULL, UNIQUE (image_id, tag_id));
SELECT test.equal(string_agg(object, ' ' ORDER BY object) FILTER (WHERE hint ~ 'AS IDENTITY'), 'public.likes public.mailboxes public.parcels public.views'),
       test.equal(string_agg(object, ' ') FILTER (WHERE hint ~ 'ADD PRIMARY KEY'), 'public.tags')
FROM test.warnings WHERE check_name = 'audit_new_table';

CREATE VIEW key_warnings AS SELECT * FROM test.warnings WHERE check_name = 'audit_erasable';
SELECT test.equal(count(*), 0, 'warnings about tables that have no people') FROM key_warnings;
SELECT declare_people('subscribers');
SELECT hint FROM key_warnings \gexec
SELECT test.equal(string_agg(object, ' '), 'public.subscribers.email') FROM key_warnings;
SELECT test.offered(hint, 'accepted') FROM key_warnings \gexec
SELECT test.equal(count(*), 0, 'warnings after accepting the key') FROM key_warnings;

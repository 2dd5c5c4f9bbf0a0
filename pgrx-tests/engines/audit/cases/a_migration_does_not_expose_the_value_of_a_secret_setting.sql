-- modules: none
-- Migrations remove what made each table a table of settings. The table late became one only after
-- auditing began. Each secret value contains "hush".
\ir ../warnings.sql
CREATE TABLE renamed (name text PRIMARY KEY, value text);
CREATE TABLE indexed (id int PRIMARY KEY, name text, value text);
CREATE UNIQUE INDEX indexed_name ON indexed (name);
CREATE TABLE late (id int PRIMARY KEY, name text, value text);
SELECT audit_tables();
ALTER TABLE late ADD CONSTRAINT late_name UNIQUE (name);

ALTER TABLE renamed RENAME value TO content;
ALTER TABLE renamed RENAME name TO key_value;
DROP INDEX CONCURRENTLY indexed_name;
ALTER TABLE late DROP CONSTRAINT late_name;
ALTER TABLE late RENAME value TO content;
CREATE PROCEDURE fill(first int) LANGUAGE sql AS $$
    INSERT INTO renamed VALUES (first || '.api_token', 'hush'), (first || '.language', 'en');
    INSERT INTO indexed VALUES (first, 'api_token', 'hush'), (first + 1, 'language', 'en');
    INSERT INTO late VALUES (first, 'api_token', 'hush'), (first + 1, 'language', 'en') $$;
CALL fill(1);
SELECT audit_changes('late', 'public_audit.audit_log'), stop_audit_changes('renamed'), stop_audit_changes('indexed');
SELECT audit_tables('{renamed}'), audit_changes('indexed', 'public_audit.audit_log');
CALL fill(3);
SELECT test.equal(count(*) FILTER (WHERE new_data::text ~ 'hush'), 0, 'entries with a secret'),
       test.equal(count(*) FILTER (WHERE new_data::text ~ '"en"'), 6, 'entries with another value') FROM public_audit.audit_log;
SELECT test.equal(test.warned(), NULL);

SELECT set_option('public_audit.audit_log', 'accepted', 'public.renamed.content');
CALL fill(5);
SELECT test.equal(array_agg(table_name), '{renamed}') FROM public_audit.audit_log WHERE new_data::text ~ 'hush';

-- modules: none
-- Ada's page has the keys draft, about and ada in turn. Other pages have the key draft before and after it.
SET search_path = public, community_core;
CREATE TABLE pages (slug text PRIMARY KEY, body text);
SELECT audit_tables();
INSERT INTO pages VALUES ('draft', 'earlier');
DELETE FROM pages;
INSERT INTO pages VALUES ('draft', 'Ada');
UPDATE pages SET slug = 'about';
UPDATE pages SET slug = 'ada';
INSERT INTO pages VALUES ('draft', 'later');
DELETE FROM pages WHERE slug = 'ada';

SELECT test.equal(ARRAY[erased, kept], '{4,0}') FROM erase_audit_record('pages', 'ada');
SELECT test.equal(string_agg(coalesce(new_data, old_data) ->> 'body', ' ' ORDER BY id), 'earlier earlier later') FROM public_audit.audit_log;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

-- modules: none
-- While the triggers are disabled, Ada's pages replace those of others under the keys draft and taken.
-- Her pages under the keys old and moved do not change.
\ir ../warnings.sql
CREATE TABLE pages (slug text PRIMARY KEY, body text, remark text);
SELECT audit_tables();
INSERT INTO pages VALUES ('draft', 'Bob'), ('old', 'Ada'), ('first', 'Cyd'), ('second', 'Ada'), ('origin', 'Dan');
UPDATE pages SET slug = CASE slug WHEN 'first' THEN 'taken' WHEN 'second' THEN 'moved' ELSE 'draft2' END WHERE slug IN ('first', 'second', 'origin');
ALTER TABLE pages DISABLE TRIGGER USER;
DELETE FROM pages WHERE slug IN ('draft', 'draft2', 'taken');
INSERT INTO pages VALUES ('draft', 'Ada'), ('draft2', 'Ada'), ('taken', 'Ada');
ALTER TABLE pages ENABLE TRIGGER USER;
ALTER TABLE pages RENAME remark TO note;
UPDATE pages SET note = 'checked' WHERE slug <> 'moved';
UPDATE pages SET slug = 'new ' || slug WHERE slug IN ('draft', 'draft2', 'old');
DELETE FROM pages WHERE slug <> 'moved';

SELECT test.equal(array_agg(concat_ws(' ', key, erased, kept)), '{new draft 3 1,new draft2 3 2,new old 4 0,taken 3 1,moved 2 0}')
FROM unnest('{new draft,new draft2,new old,taken,moved}'::text[]) key, erase_audit_record('pages', key);
SELECT test.equal(string_agg(new_data ->> 'body', ' ' ORDER BY id), 'Bob Cyd Dan Dan') FROM public_audit.audit_log;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

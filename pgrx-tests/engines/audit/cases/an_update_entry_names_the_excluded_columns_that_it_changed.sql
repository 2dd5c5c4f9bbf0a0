-- modules: none
-- An undo cannot restore an excluded column, so it must know whether an UPDATE changed one. The
-- entry has the column's name, and neither its value nor a sign of it in a DELETE or an INSERT.
CREATE TABLE links (id int PRIMARY KEY, title text, password text, pin text, extra jsonb);
CREATE TABLE settings (name text PRIMARY KEY, value text, remark text);
SELECT count(*) FROM community_core.audit_tables(exclude => '{links.pin}');
CREATE VIEW last_entry AS SELECT id, old_data, new_data FROM public_audit.audit_log ORDER BY id DESC LIMIT 1;

INSERT INTO links VALUES (1, 'Tax return', 'a hash', '1234', NULL);
SELECT test.holds(NOT new_data ? '', 'an INSERT has no mark') FROM last_entry;
UPDATE links SET title = 'Taxes', password = password || '';
SELECT test.equal(new_data, '{"id": 1, "title": "Taxes"}', 'an equal value is no change') FROM last_entry;
UPDATE links SET pin = '4321';
SELECT test.equal(count(*), 2, 'entries after a change of only excluded columns') FROM public_audit.audit_log;

UPDATE links SET title = '', password = NULL, pin = '0000', extra = 'null';
SELECT test.equal(new_data, '{"": {"pin": true, "extra": null, "password": true}, "id": 1, "title": "", "extra": null}'),
       test.equal(old_data, '{"id": 1, "title": "Taxes", "extra": null}')
FROM last_entry;

-- The readers do not take the mark for a column.
SELECT test.equal(changes, '{"title": ["Taxes", ""]}') FROM community_core.audit_feed('links', page_size => 1);
SELECT test.equal(changed_columns, '{title}'), test.holds(NOT new_data ? '')
FROM community_core.audit_history('links', '1') WHERE new_data ->> 'title' = '';
SELECT test.equal(community_core.audit_row_at('links', '1', now()), '{"id": 1, "title": "", "extra": null}');
SELECT test.equal(count(*), 0, 'rows that differ from the log') FROM community_core.verify_recording('links');

-- Each row of a statement has its own mark, also in a whole row and beside a hashed value.
SELECT community_core.set_option('links', 'record', 'rows');
INSERT INTO links VALUES (2, 'Other', NULL, NULL, NULL);
UPDATE links SET title = 'Both', pin = NULL, extra = (repeat('[', 1001) || repeat(']', 1001))::jsonb;
SELECT test.equal(array_agg(new_data -> '' ORDER BY record_id), ARRAY['{"pin": true}', NULL]::jsonb[])
FROM public_audit.audit_log WHERE new_data ->> 'title' = 'Both' AND new_data -> 'extra' ? 'sha256';

UPDATE links SET password = 'another hash';
DELETE FROM links WHERE id = 1;
SELECT test.holds(NOT old_data ? '' AND new_data IS NULL, 'a DELETE has no mark') FROM last_entry;

INSERT INTO settings VALUES ('api_token', 'first', NULL);
UPDATE settings SET value = 'second', remark = 'rotated';
SELECT test.equal(new_data, '{"": {"value": true}, "name": "api_token", "remark": "rotated"}') FROM last_entry;

SELECT test.equal(kept, 0, 'entries that the erasure keeps') FROM community_core.erase_audit_record('links', '1');
SELECT test.equal(count(*), 0, 'marks of the erased row') FROM public_audit.audit_log WHERE record_id = '1' AND new_data ? '';
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit();

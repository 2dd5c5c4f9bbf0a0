-- modules: none
-- Two custom logs have a record_id column that is too small for some keys: an int for bigint keys,
-- and a varchar(71) for longer URLs. Rows with such keys are looked up and erased.
SET search_path = public, community_core;
CREATE TABLE orders (id int PRIMARY KEY, shop_id int, total int);
CREATE TABLE log (id serial PRIMARY KEY, record_id int, shop_id int, operation text, old_data jsonb, new_data jsonb);
SELECT create_audit_log('log', erasable => '{old_data,new_data}'), audit_changes('orders', 'log', erasable => true);
ALTER TABLE orders ALTER id TYPE bigint, ALTER shop_id TYPE bigint;
INSERT INTO orders VALUES (-2147483648, 2147483647, 1), (2147483648, -2147483649, 1), (2147483649, 1, 1);
SELECT test.equal(string_agg((record_id, shop_id)::text, ' ' ORDER BY id), '(-2147483648,2147483647) (,) (,1)', 'record_id and shop_id of each entry') FROM log;
UPDATE orders SET total = 2;
SELECT test.equal(string_agg(operation, ' '), 'INSERT UPDATE') FROM audit_history('orders', '2147483648');
SELECT test.equal((erased, kept)::text, '(0,2)', 'entries erased and kept') FROM erase_audit_record('orders', '2147483648');

-- Two long keys begin with a third one that just fits.
CREATE TABLE pages (url text PRIMARY KEY, title text);
CREATE TABLE short (id serial PRIMARY KEY, record_id varchar(71), operation text, new_data jsonb);
SELECT create_audit_log('short', erasable => '{new_data}'), audit_changes('pages', 'short', erasable => true);
SELECT repeat('é', 71) AS url \gset
INSERT INTO pages VALUES (:'url', 'fits'), (:'url' || 'a', 'a'), (:'url' || 'b', 'b');
SELECT test.equal(record_id::text, :'url') FROM short WHERE id = 1;
SELECT test.equal(string_agg(new_data ->> 'title', ' '), 'fits') FROM audit_history('pages', :'url');
SELECT test.equal((erased, kept)::text, '(1,0)', 'entries erased and kept') FROM erase_audit_record('pages', :'url' || 'a');
SELECT test.equal(string_agg(new_data ->> 'title', ' ' ORDER BY id), 'fits b') FROM short;
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;

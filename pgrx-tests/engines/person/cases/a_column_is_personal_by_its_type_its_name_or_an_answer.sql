-- modules: none
-- Ada edits a public listing, so that the log has former values of each kind of column. She is then deleted.
\ir ../removal.sql
CREATE TABLE listings (
    id int PRIMARY KEY, seller_id int REFERENCES users ON DELETE SET NULL, seller_name text, origin inet, contact_email text,
    phone text, user_agent text, motto text, zip text, title text);
SELECT audit_tables();
SELECT declare_rows('listings', 'seller_id', 'shared');
SELECT declare_rows('listings', 'motto', 'personal'), declare_rows('listings', 'phone', 'no');
SELECT test.holds(erasure ~ ': seller_name, origin, contact_email, user_agent, motto\.$', erasure)
FROM personal_data() WHERE (table_name, column_name) = ('public.listings', 'seller_id');

SELECT test.fails(format($$SELECT declare_rows('listings', %L, 'personal')$$, name), '22023', 'it is a key') FROM unnest('{id,seller_id}'::text[]) AS name;
SELECT test.fails($$SELECT declare_rows('listings', 'mottos', 'personal')$$, '42703');

-- Each listing has one value, which Ada then changes.
CREATE TABLE test.columns AS SELECT * FROM unnest('{seller_name,origin,contact_email,phone,user_agent,motto,zip,title}'::text[]) WITH ORDINALITY AS c (name, id);
SELECT format($$INSERT INTO listings (id, seller_id, %I) VALUES (%s, 1, '192.0.2.7')$$, name, id),
       format($$UPDATE listings SET %I = '192.0.2.8' WHERE id = %s$$, name, id) FROM test.columns \gexec
ALTER TABLE listings RENAME motto TO slogan;
DELETE FROM users WHERE id = 1;
SELECT test.equal(string_agg(name, ' ' ORDER BY id), 'phone zip title') FROM test.columns WHERE test.logged(name) ~ '192.0.2.7';
SELECT test.equal(test.logged('ip'), '192.0.2.1, 192.0.2.2', 'values that live rows still have');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

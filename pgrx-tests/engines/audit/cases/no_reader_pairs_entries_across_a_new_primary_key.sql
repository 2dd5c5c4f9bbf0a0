-- modules: none
-- slow
-- Seven audited tables get a new primary key, by several kinds of migration. In each table, Ann's
-- row has key 1 and Bob's has key 2, until a migration exchanges the numbers.
SET search_path = public, community_core;
CREATE TEMP TABLE migration (name text, erased int, statements text);
INSERT INTO migration VALUES
    ('other_column', 3, 'ALTER TABLE @ DROP CONSTRAINT @_pkey; ALTER TABLE @ ADD PRIMARY KEY (spare)'),
    ('kept_column', 3, 'ALTER TABLE @ DROP CONSTRAINT @_pkey; ALTER TABLE @ RENAME id TO former;
                        ALTER TABLE @ RENAME spare TO id; ALTER TABLE @ ADD PRIMARY KEY (id)'),
    ('replaced_column', 1, 'ALTER TABLE @ DROP id; ALTER TABLE @ RENAME spare TO id; ALTER TABLE @ ADD PRIMARY KEY (id)'),
    ('one_statement', 1, 'ALTER TABLE @ DROP id, ADD id int PRIMARY KEY GENERATED ALWAYS AS (spare) STORED'),
    ('whole_rows', 1, 'ALTER TABLE @ DROP id, ADD id int PRIMARY KEY GENERATED ALWAYS AS (spare) STORED'),
    ('rewritten', 1, 'ALTER TABLE @ ALTER id TYPE bigint USING spare'),
    ('while_stopped', 3, $$SELECT stop_audit_changes('@'); ALTER TABLE @ DROP CONSTRAINT @_pkey, ADD PRIMARY KEY (spare);
                           SELECT audit_tables('{@}')$$);
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, spare int, body text, note text)', name) FROM migration \gexec
SELECT audit_tables();
SELECT set_option('whole_rows', 'record', 'rows');
SELECT format($$INSERT INTO %s VALUES (1, 2, 'Ann', 'Ann'), (2, 1, 'Bob', 'Bob')$$, name),
       format($$UPDATE %s SET body = body || ' before'$$, name),
       replace(statements, '@', name),
       format($$UPDATE %s SET body = 'Ann after' WHERE note = 'Ann'$$, name)
FROM migration \gexec

SELECT test.equal(ARRAY(SELECT new_data ->> 'body' FROM audit_history(name, '2')), '{Ann after}', 'history of ' || name),
       test.equal((SELECT count(*) FROM audit_feed(name, '2')), 1, 'feed of ' || name),
       test.equal((SELECT count(*) FROM audit_feed(name)), 5, 'whole feed of ' || name),
       test.equal(audit_row_at(name, '2', now()) ->> 'note', 'Ann', 'row of ' || name),
       test.equal((SELECT count(*) FROM verify_recording(name)), 0, 'recording of ' || name)
FROM migration;
SELECT test.fails(format('SELECT undo_transaction(%L, %L)', table_name, id), '55000'),
       test.fails(format($$SELECT restore_row(%L, '2', %L)$$, table_name, id), '22023')
FROM public_audit.audit_log WHERE new_data ->> 'body' = 'Bob before';

-- The erasure of a row follows the former columns, where the row still has them.
SELECT test.equal(result.erased, migration.erased, 'erasure of ' || name) FROM migration, erase_audit_record(name, '2') result;
SELECT test.equal(count(*), 14, 'entries that keep the values of Bob') FROM public_audit.audit_log WHERE new_data ->> 'body' LIKE 'Bob%';

-- A cast, a rename and a copy with the same values keep the row's history.
CREATE TABLE kept (id int PRIMARY KEY, body text);
SELECT audit_tables('{kept}');
INSERT INTO kept VALUES (1, 'secret');
ALTER TABLE kept ADD copy bigint;
UPDATE kept SET copy = id;
ALTER TABLE kept DROP id, ADD PRIMARY KEY (copy);
ALTER TABLE kept DROP CONSTRAINT kept_pkey, ALTER copy TYPE numeric, ADD PRIMARY KEY (copy);
ALTER TABLE kept ALTER copy TYPE text;
ALTER TABLE kept RENAME copy TO number;
SELECT test.equal(count(*), 2, 'entries in the history') FROM audit_history('kept', '1');
SELECT test.equal(count(*), 2, 'entries in the feed') FROM audit_feed('kept', '1');
SELECT test.equal(erased, 2, 'entries erased') FROM erase_audit_record('kept', '1');
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

-- A log without times cannot tell under which key an entry was written, and a number cannot hold two columns.
CREATE TABLE undated (id bigserial PRIMARY KEY, operation text, record_id int, old_data jsonb, new_data jsonb);
CREATE TABLE cards (id int PRIMARY KEY, spare int);
SELECT create_audit_log('undated', erasable => '{old_data,new_data}'), audit_changes('cards', 'undated', erasable => true);
SELECT test.fails('ALTER TABLE cards DROP CONSTRAINT cards_pkey, ADD PRIMARY KEY (id, spare)', '22023', 'record_id');
INSERT INTO cards VALUES (1, 2);
SELECT test.fails('ALTER TABLE cards DROP CONSTRAINT cards_pkey, ADD PRIMARY KEY (spare)', '0A000', 'happened_at');
ALTER TABLE undated ADD happened_at timestamptz DEFAULT clock_timestamp();
ALTER TABLE cards DROP CONSTRAINT cards_pkey, ADD PRIMARY KEY (spare);
SELECT test.equal(erased, 1, 'entries erased by the new key') FROM erase_audit_record('cards', '2');

-- modules: none
-- slow
-- The audited, partitioned table seats loses its composite primary key, is updated and gets the key
-- back. Later one key column is dropped, and the other becomes nullable.
SET search_path = public, community_core;
CREATE TABLE seats ("Team" int, member int, role text, note text, CONSTRAINT pk PRIMARY KEY ("Team", member)) PARTITION BY LIST ("Team");
CREATE TABLE other_seats PARTITION OF seats DEFAULT;
SELECT audit_tables();
CREATE VIEW warning AS SELECT * FROM status() WHERE check_name = 'audit_key' AND level <> 'ok';
INSERT INTO seats VALUES (2, 1, 'coach');
SELECT clock_timestamp() AS before \gset
SELECT test.equal(count(*), 0, 'warnings while the key exists') FROM warning;

ALTER TABLE seats DROP CONSTRAINT pk;
UPDATE seats SET role = 'captain';
ALTER TABLE seats RENAME member TO "Member";
SELECT audit_changes('seats'), audit_tables();
UPDATE other_seats SET role = 'keeper';
SELECT test.equal(array_agg(DISTINCT record_id), ARRAY['[2, 1]'], 'keys in the log') FROM public_audit.audit_log;
SELECT test.equal(count(*), 3, 'entries in the history') FROM audit_history('seats', '[2, 1]');
SELECT test.fails($$SELECT undo_transaction('seats', '3')$$, '55000', 'primary key');
SELECT test.fails($$SELECT restore_row('seats', '[2, 1]', '1')$$, '55000', 'primary key');
SELECT test.equal(array_agg(object), '{public.seats}') FROM warning;

-- The same key returns, and leaves no gap.
SELECT hint FROM warning \gexec
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM warning;
SELECT test.equal(array_agg(seat ->> 'role'), '{coach}') FROM audit_table_at('seats', :'before') seat;
SELECT undo_transaction('seats', '3');
SELECT test.equal(role, 'captain') FROM seats;
SELECT test.equal((erased, kept)::text, '(4,0)', 'entries erased and kept') FROM erase_audit_record('seats', '[2, 1]');

-- Without one of the columns, writes fail until the table has a key.
ALTER TABLE seats DROP "Member";
SELECT test.fails('INSERT INTO seats VALUES (3)', '55000', 'Member.*primary key');
SELECT test.equal(count(*), 1, 'warnings after a key column is dropped') FROM warning;
SELECT hint FROM warning \gexec
ALTER TABLE seats ADD PRIMARY KEY ("Team");
INSERT INTO seats VALUES (3);
SELECT test.equal(erased, 1, 'entries erased by the new key') FROM erase_audit_record('seats', '3');

-- No erasure would find an entry without a key.
ALTER TABLE seats DROP CONSTRAINT seats_pkey, ALTER "Team" DROP NOT NULL;
SELECT test.fails('INSERT INTO seats VALUES (NULL)', '23502', 'Team');
SELECT hint FROM warning \gexec

-- A recording that is not erasable can do without a key.
CREATE TABLE visits (id int PRIMARY KEY, page text);
SELECT audit_changes('visits', erasable => false);
ALTER TABLE visits DROP id;
INSERT INTO visits VALUES ('home');
SELECT test.equal(count(*), 0, 'warnings at the end') FROM warning;
SELECT test.equal(count(*), 0, 'verification faults') FROM verify_audit();

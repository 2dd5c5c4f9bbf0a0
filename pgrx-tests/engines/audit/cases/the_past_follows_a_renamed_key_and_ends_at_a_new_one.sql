-- modules: none
-- The key column of the audited table prices is renamed, and later a new column joins the primary
-- key. After each migration, the table is read as it was before both.
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, amount int);
SELECT audit_changes('prices');
INSERT INTO prices VALUES (1, 1);
SELECT format($$SELECT jsonb_agg(past) AS rows FROM audit_table_at('prices', %L) AS past$$, now()) AS read \gset
UPDATE prices SET amount = 2;
ALTER TABLE prices RENAME id TO number;
ALTER TABLE prices ADD id text NOT NULL DEFAULT 'abc';
SELECT test.equal(rows, '[{"id": 1, "amount": 1}]') FROM (:read) AS past;
SELECT test.equal(count(*), 0, 'differences after the rename') FROM verify_recording('prices');

ALTER TABLE prices ADD tenant int NOT NULL DEFAULT 1;
ALTER TABLE prices DROP CONSTRAINT prices_pkey, ADD PRIMARY KEY (tenant, number);
SELECT test.fails(:'read', '55000', 'column tenant of its primary key was added later');
SELECT test.equal(count(*), 1, 'rows at the present time') FROM audit_table_at('prices', now());
SELECT test.equal(count(*), 0, 'differences after the new key') FROM verify_recording('prices');

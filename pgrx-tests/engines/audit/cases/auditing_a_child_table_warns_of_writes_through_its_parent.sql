-- modules: none
-- A statement on a parent table fires no statement trigger of its partition or inheritance child.
-- The hint audits the parent, and keeps the child's excluded column out of the log.
SET client_min_messages = error;
CREATE TABLE orders (id int, year int, remark text DEFAULT 'private', PRIMARY KEY (id, year)) PARTITION BY LIST (year);
CREATE TABLE orders_2027 PARTITION OF orders FOR VALUES IN (2027);
CREATE TABLE notes (id int PRIMARY KEY, remark text DEFAULT 'private');
CREATE TABLE old_notes (shelf text, PRIMARY KEY (id)) INHERITS (notes);

\set said `psql -qXAt -c "SELECT community_core.audit_changes('orders_2027', exclude => '{remark}')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*orders_2027 through its parent table public.orders ', :'said');
INSERT INTO orders_2027 VALUES (1, 2027);
SELECT test.equal(count(*), 1, 'entries of a direct write') FROM audit_log;

SELECT 'SELECT ' || substring(:'said' FROM 'HINT: .* with ([^\n]*)\.') \gexec
INSERT INTO orders VALUES (2, 2027);
SELECT test.equal(count(*), 2, 'entries after a write through the audited parent') FROM audit_log;
\set said `psql -qXAt -c "SELECT community_core.audit_changes('orders')" 2>&1`
SELECT test.equal(:'said'::text, '');

\set said `psql -qXAt -c "SELECT note FROM community_core.audit_tables('{old_notes}', exclude => '{old_notes.remark, old_notes.shelf}')" 2>&1`
SELECT test.holds(:'said' ~ '\nwrites through public.notes are not logged', :'said');
SELECT 'SELECT ' || substring(:'said' FROM 'HINT: .* with ([^\n]*)\.') \gexec
INSERT INTO old_notes VALUES (1);
DELETE FROM notes;
SELECT test.equal(count(*), 4), test.equal(count(*) FILTER (WHERE entry::text ~ 'private'), 0, 'excluded values') FROM audit_log AS entry;

-- modules: none
-- A statement on a parent table fires no statement trigger of its partition or inheritance child.
SET client_min_messages = error;
CREATE TABLE orders (id int, year int, PRIMARY KEY (id, year)) PARTITION BY LIST (year);
CREATE TABLE orders_2027 PARTITION OF orders FOR VALUES IN (2027);
CREATE TABLE notes (id int PRIMARY KEY);
CREATE TABLE old_notes (PRIMARY KEY (id)) INHERITS (notes);

\set said `psql -qXAt -c "SELECT community_core.audit_changes('orders_2027')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*orders_2027 through its parent table public.orders ', :'said');
SELECT test.equal(note, 'writes through public.notes are not logged') FROM community_core.audit_tables('{old_notes}');
INSERT INTO orders_2027 VALUES (1, 2027);
SELECT test.equal(count(*), 1, 'entries of a direct write') FROM audit_log;

SELECT 'SELECT ' || substring(:'said' FROM 'HINT: .* with ([^\n]*)\.') \gexec
INSERT INTO orders VALUES (2, 2027);
SELECT test.equal(count(*), 2, 'entries after a write through the audited parent') FROM audit_log;
\set said `psql -qXAt -c "SELECT community_core.audit_changes('orders')" 2>&1`
SELECT test.equal(:'said'::text, '');

-- modules: none
-- A statement on a parent table fires no statement trigger of its partition or inheritance child, nor the reverse.
-- The hint audits the parent, and keeps the child's excluded column out of the log.
\ir ../warnings.sql
SET client_min_messages = error;
CREATE TABLE orders (id int, year int, remark text DEFAULT 'private', PRIMARY KEY (id, year)) PARTITION BY LIST (year);
CREATE TABLE orders_2027 PARTITION OF orders FOR VALUES IN (2027) PARTITION BY RANGE (id);
CREATE TABLE first_orders PARTITION OF orders_2027 DEFAULT;
CREATE TABLE notes (id int PRIMARY KEY, remark text DEFAULT 'private');
CREATE TABLE old_notes (shelf text, PRIMARY KEY (id)) INHERITS (notes);

CALL test.follow_hint($$SELECT audit_changes('first_orders', exclude => '{remark}')$$, '22023');
INSERT INTO first_orders VALUES (1, 2027);
INSERT INTO orders VALUES (2, 2027);

CALL test.follow_hint($$SELECT audit_tables('{old_notes}', exclude => '{old_notes.remark, old_notes.shelf}')$$, '22023');
SELECT test.equal(recorded, false), test.holds(note ~ 'its child public.old_notes', note) FROM audit_tables('{notes}');
INSERT INTO notes VALUES (1);
SELECT test.holds(bool_and(recorded)) FROM audit_tables('{notes,old_notes}', exclude => '{old_notes.remark}');
INSERT INTO old_notes VALUES (2);
SELECT test.equal(count(*), 4, 'entries'), test.equal(count(*) FILTER (WHERE l::text ~ 'private'), 0, 'excluded values')
FROM public_audit.audit_log l;

-- One call can audit both, although it handles the child first.
CREATE TABLE pages (id int PRIMARY KEY);
CREATE TABLE archived_pages (PRIMARY KEY (id)) INHERITS (pages);
SELECT test.holds(bool_and(recorded)) FROM audit_tables('{archived_pages,pages}');

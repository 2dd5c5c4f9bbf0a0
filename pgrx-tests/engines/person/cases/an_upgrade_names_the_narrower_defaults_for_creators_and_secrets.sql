-- release: 0.5.0
SET search_path = shop, community_core;
CREATE TABLE patients (id int PRIMARY KEY, created_by bigint NOT NULL REFERENCES members, dose text);
CREATE TABLE sessions (id int PRIMARY KEY, member_id bigint NOT NULL REFERENCES members);
SELECT audit_changes('patients', 'shop_side.audit_log', erasable => true), set_option('shop_side.audit_log', 'hold', NULL);
INSERT INTO patients VALUES (1, 1, '5 mg');
INSERT INTO sessions VALUES (1, 1);
SELECT test.equal(count(*), 0, 'before the update') FROM erase_person('members', '1') WHERE table_name = 'shop.patients';
SELECT test.equal(count(*), 0) FROM export_person_of('members', '1') WHERE table_name = 'shop.sessions';

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.holds(:'said' ~ 'shop.patients.*doctor.*shop.sessions.*doctor' AND :'said' !~ 'declare_', :'said');
SELECT declare_rows('patients', 'created_by', 'own'), declare_rows('sessions', 'member_id', 'own');
SELECT test.equal(sum(erased), 1) FROM erase_person('members', '1') WHERE table_name = 'shop.patients';
SELECT test.equal(count(*), 1) FROM export_person_of('members', '1') WHERE table_name = 'shop.sessions';

-- modules: tenancy
-- Ada (1) is an admin of Acme and of Globex, and Ben (2) of Acme only. Ben removes her from Acme.
SET search_path = tenancy;
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 2) n;
SELECT test.be(1);
SELECT id AS globex FROM create_organization('Globex', 'globex') \gset
SELECT id AS acme FROM create_organization('Acme', 'acme') \gset
SELECT invite_member('2@example.org', 'admin', :'acme') AS invitation \gset
SELECT test.be(2), accept_invitation(:'invitation');
CREATE TEMP TABLE writes AS SELECT unnest(ARRAY[
    $$INSERT INTO customers (name, status) VALUES ('Wilma', 'active')$$,
    $$INSERT INTO revenue (amount, date) VALUES (5, current_date)$$,
    $$INSERT INTO activities (type) VALUES ('login')$$,
    $$SELECT invite_member('3@example.org')$$, $$SELECT set_member_role(test.id(1), 'admin')$$]) AS statement;
TABLE writes \gexec

SELECT test.be(1);
SELECT test.fails(statement, '22023', 'Pass organization_id') FROM (
    TABLE writes UNION ALL
    VALUES ('SELECT remove_member(test.id(1))'), ('SELECT remove_member(test.id(2))'), ('SELECT hand_over_organization(test.id(2))')) AS calls;
INSERT INTO customers (organization_id, name, status) VALUES (:'acme', 'Fred', 'active');

-- Not even a change of her other membership chooses it for her.
SELECT test.be(2), remove_member(test.id(1)), test.be('service_role'), set_member_role(test.id(1), 'admin'), test.be(1);
SELECT test.equal(current_organization_id(), NULL);
SELECT test.fails(statement, '42501') FROM writes;
SELECT switch_organization(:'globex');
TABLE writes \gexec
SELECT test.equal(array_agg(name), '{Wilma}') FROM customers WHERE organization_id = :'globex';

-- modules: tenancy
-- Acme has the admins 1, 2 and 3. Account 2 is soft-deleted, and the owner moves 3 to Globex.
SET search_path = tenancy;
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 3) n;
INSERT INTO organizations (id, name, slug) VALUES (test.id(11), 'Acme', 'acme'), (test.id(12), 'Globex', 'globex');
INSERT INTO profiles (id, organization_id, role) SELECT id, test.id(11), 'admin' FROM auth.users;
INSERT INTO customers (id, organization_id, name, status) VALUES (test.id(21), test.id(11), 'Wilma', 'active');
INSERT INTO organization_invitations (id, organization_id, email, role) VALUES (test.id(31), test.id(12), '2@example.org', 'admin');
SELECT test.be('service_role');
SELECT test.fails(format('UPDATE organization_members SET %s WHERE user_id = test.id(3)', change), '42501')
FROM unnest('{organization_id = test.id(12), user_id = test.id(4)}'::text[]) AS change;

SELECT test.be('none');
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2);
UPDATE organization_members SET organization_id = test.id(12) WHERE user_id = test.id(3);
CREATE FUNCTION test.has_no_access() RETURNS void LANGUAGE sql AS $$
    SELECT test.equal(count(*), 0, 'rows of Acme') FROM (
        SELECT id FROM organizations UNION ALL SELECT organization_id FROM organization_members
        UNION ALL SELECT organization_id FROM customers UNION ALL SELECT organization_id FROM audit_logs
        UNION ALL SELECT organization_id FROM profiles WHERE id <> auth.uid()
        UNION ALL SELECT test.id(11) FROM colleagues(test.id(11))) AS found WHERE id = test.id(11);
    SELECT test.fails(statement, '42501') FROM unnest(ARRAY[
        'SELECT close_organization(''acme'')', 'SELECT switch_organization(test.id(11))', 'SELECT delete_customer(test.id(21))',
        'SELECT remove_member(test.id(1), test.id(11))', 'SELECT remove_member(auth.uid(), test.id(11))',
        'SELECT set_member_role(test.id(1), ''member'', test.id(11))', 'SELECT hand_over_organization(test.id(1), test.id(11))',
        'SELECT invite_member(''4@example.org'', ''admin'', test.id(11))',
        'INSERT INTO activities (organization_id, type) VALUES (test.id(11), ''login'')']) AS statement;
$$;
SELECT test.be(3), test.has_no_access();
SELECT test.be(2), test.has_no_access();
SELECT test.equal(count(*), 0, 'invitations') FROM my_invitations();
SELECT test.fails('SELECT accept_invitation(test.id(31))', '42501'), test.fails($$SELECT create_organization('New', 'new')$$, '42501');

SELECT test.be('none');
UPDATE auth.users SET deleted_at = NULL;
SELECT test.be(2);
SELECT test.equal(count(*), 1, 'customers of a reopened account') FROM customers;

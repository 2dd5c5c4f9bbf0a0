-- modules: none
-- slow
-- An adopted profiles has the site-wide role superadmin, and a new account creates an organization.
SET client_min_messages = error;
SELECT community_core.install_module('identity');
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 3) n;
CREATE SCHEMA app;
SET search_path = app;
CREATE TABLE profiles (id uuid PRIMARY KEY, role text CHECK (role IN ('admin', 'member', 'viewer', 'superadmin')));
SELECT community_core.install_module('tenancy', 'app');

SELECT test.be(1);
SELECT id AS mill FROM create_organization('Mill', 'mill') \gset
SELECT invite_member('2@example.org', role) FROM unnest('{admin, member, viewer}'::text[]) AS role;
SELECT test.fails($$SELECT invite_member('2@example.org', 'superadmin')$$, '23514', 'only the server.*service_role');
SELECT test.fails($$SELECT invite_member('3@example.org', 'superadmin')$$, '23514', 'only the server');
SELECT test.fails($$SELECT invite_member('3@example.org', 'unknown')$$, '23514', 'must be one of');

-- The server's claims name the admin, so its invitation has a sender.
SELECT test.be('service_role', test.id(1));
SELECT invite_member('2@example.org', 'superadmin', :'mill') AS invitation \gset
SELECT test.be(2);
SELECT accept_invitation(:'invitation');
SELECT test.equal(role, 'superadmin') FROM profiles WHERE id = test.id(2);

-- The admin and the server set random roles.
SELECT setseed(0.113);
DO $$
DECLARE
    expected  text := 'superadmin';
    wanted    text;
    is_server boolean;
BEGIN
    FOR step IN 1..100 LOOP
        wanted := ('{admin, member, viewer, superadmin, superadmin}'::text[])[1 + floor(5 * random())];
        is_server := random() < 0.3;
        PERFORM test.be(CASE WHEN is_server THEN 'service_role' ELSE 'authenticated' END, test.id(1));
        IF is_server OR wanted IN ('admin', 'member', 'viewer', expected) THEN
            PERFORM set_member_role(test.id(2), wanted);
            expected := wanted;
        ELSE
            PERFORM test.fails(format('SELECT set_member_role(test.id(2), %L)', wanted), '23514', 'only the server.*service_role');
        END IF;
        PERFORM test.equal((SELECT role FROM profiles WHERE id = test.id(2)), expected, 'step ' || step);
    END LOOP;
END
$$;

SELECT test.be('service_role');
SELECT set_member_role(test.id(2), 'superadmin');
SELECT test.be(1);
SELECT remove_member(test.id(2));
SELECT test.be(3);
SELECT test.fails($$INSERT INTO profiles (role) VALUES ('superadmin')$$, '23514', 'default value in column');
SELECT test.be('none');
SELECT test.equal(count(*), 0, 'no superadmin remains') FROM profiles WHERE role = 'superadmin';

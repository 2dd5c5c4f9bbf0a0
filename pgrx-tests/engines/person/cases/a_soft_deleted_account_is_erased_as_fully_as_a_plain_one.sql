-- modules: all
-- slow
\ir ../life.sql
\ir ../rows.sql

-- 3 is the last admin of 4, who stays. 5 is the last admin of 6, who is due too. 7 is not due yet.
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(3, 7) n;
INSERT INTO tenancy.organizations (id, name, slug) VALUES (test.id(63), 'C', 'c'), (test.id(65), 'E', 'e');
INSERT INTO tenancy.profiles (id, organization_id, role) VALUES
    (test.id(3), test.id(63), 'admin'), (test.id(4), test.id(63), 'member'), (test.id(5), test.id(65), 'admin'), (test.id(6), test.id(65), 'member');
UPDATE auth.users SET email = md5(email), deleted_at = now() - interval '31 days' WHERE id IN (test.id(1), test.id(3), test.id(5), test.id(6));
UPDATE auth.users SET deleted_at = now() WHERE id = test.id(7);
UPDATE auth.users SET raw_user_meta_data = '{}' WHERE deleted_at IS NOT NULL;

SELECT test.fails($$DELETE FROM auth.users WHERE deleted_at < now() - interval '30 days'$$, '23514');
CALL community_core.delete_due_accounts() \gset
SELECT test.equal(:deleted, 3), test.equal(array_agg(key::uuid), ARRAY[test.id(3)]), test.holds(min(value) ~ 'admin') FROM jsonb_each_text(:'refused');
SELECT test.equal(string_agg(right(id::text, 1), '' ORDER BY id), '2347') FROM auth.users;
SELECT assert_erased(:'markers');
SELECT test.fails($$CALL community_core.delete_due_accounts('-1 day')$$, '22023');

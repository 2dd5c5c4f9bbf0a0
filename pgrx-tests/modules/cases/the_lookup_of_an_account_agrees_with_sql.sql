-- modules: none
-- auth.users has several shapes, and random accounts are soft-deleted or deleted.
CREATE SCHEMA auth;
SELECT setseed(0.198);
DO $$
DECLARE
    shape text;
BEGIN
    FOREACH shape IN ARRAY ARRAY[
        '(id uuid PRIMARY KEY)',
        '(id uuid PRIMARY KEY, deleted_at timestamptz)',
        '(gone int, email text, deleted_at date, id uuid PRIMARY KEY); ALTER TABLE auth.users DROP gone',
        '(id uuid PRIMARY KEY, deleted_at timestamptz); ALTER TABLE auth.users DROP deleted_at',
        '(id uuid PRIMARY KEY); INSERT INTO auth.users VALUES (test.id(41)); ALTER TABLE auth.users ADD deleted_at date DEFAULT now()',
        '(number serial PRIMARY KEY, id uuid UNIQUE, deleted_at timestamptz)',
        '(id uuid UNIQUE)',
        '(id uuid PRIMARY KEY, deleted_at timestamptz) PARTITION BY HASH (id);
         CREATE TABLE auth.part PARTITION OF auth.users FOR VALUES WITH (MODULUS 1, REMAINDER 0)']
    LOOP
        EXECUTE 'CREATE TABLE auth.users ' || shape;
        INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 40) n;
        DELETE FROM auth.users WHERE random() < 0.3 AND id <> test.id(41);
        IF EXISTS (SELECT FROM auth.users u WHERE to_jsonb(u) ? 'deleted_at') THEN
            EXECUTE 'UPDATE auth.users SET deleted_at = CASE WHEN random() < 0.5 THEN now() END WHERE id <> test.id(41)';
        END IF;
        PERFORM test.equal(community_core.is_living_account(test.id(n)),
                           (SELECT to_jsonb(u) ->> 'deleted_at' IS NULL FROM auth.users u WHERE u.id = test.id(n)), shape)
        FROM generate_series(1, 42) n;
        DROP TABLE auth.users;
    END LOOP;
END
$$;
SELECT test.fails('SELECT community_core.is_living_account(test.id(1))', '42P01');

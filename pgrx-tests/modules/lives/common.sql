-- Accounts are created, soft-deleted and deleted in every module.
-- scenario.py describes the format.

-- Setup
CREATE SEQUENCE public.serial;
CREATE VIEW public.people AS SELECT id AS me FROM auth.users WHERE deleted_at IS NULL;

-- Each round
INSERT INTO auth.users (email)
SELECT 'p' || nextval('serial') || '@example.org' FROM generate_series(1, :people - (SELECT count(*) FROM people));

-- Action 0.7: delete account
SELECT 'owner' AS me, id FROM auth.users;
DELETE FROM auth.users WHERE id = :id;

-- Action 0.5: close account
SELECT 'owner' AS me;
UPDATE auth.users SET deleted_at = now() WHERE id = :other;

-- Never: status() reports an error.
SELECT * FROM last_status WHERE level = 'error';

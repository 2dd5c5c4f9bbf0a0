-- modules: linkup
-- The server writes magic links and LinkUps without the module's functions. A token without a valid
-- sub calls those functions.
\ir ../../../support/consequences/linkup.sql
SELECT test.be('service_role');
INSERT INTO magic_links (user_id, token_hash, purpose, expires_at) VALUES (test.id(1), repeat('a', 64), 'home', now() + '1 hour');
SELECT test.equal(count(*), 1, 'first sign-ins') FROM consume_magic_link(repeat('a', 64), 'home');
UPDATE magic_links SET consumed_at = NULL;
SELECT test.equal(count(*), 0, 'second sign-ins') FROM consume_magic_link(repeat('a', 64), 'home');
UPDATE magic_links SET consumed_at = NULL, token_hash = repeat('b', 64);
SELECT test.equal(count(*), 1, 'sign-ins with a new token') FROM consume_magic_link(repeat('b', 64), 'home');
SELECT test.be('none');

CREATE FUNCTION test.draft(size text, max_size text DEFAULT 'DEFAULT') RETURNS text RETURN format(
    $$INSERT INTO linkups (initiator_user_id, region_id, brief, linkup_create_key, max_size)
      VALUES (test.id(1), test.id(9), '{"activity_key": "tea", "group_size": %s}', 'tea', %s)
      ON CONFLICT (linkup_create_key) DO UPDATE SET max_size = excluded.max_size; $$, size, max_size);
CREATE FUNCTION test.redraft() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE linkup.linkups SET brief = '[]'; RETURN NULL; END $$;
CREATE TRIGGER redraft AFTER UPDATE ON regions EXECUTE FUNCTION test.redraft();
INSERT INTO test.things VALUES ('size', $$SELECT min_size || '-' || max_size FROM linkups WHERE linkup_create_key = 'tea'$$);
INSERT INTO test.causes VALUES
    (test.draft('{"min": 3, "max": 4}'), '3-4'),
    (test.draft('{"max": 9}'), '2-9'),
    (test.draft('{"min": 8}'), '8-8'),
    (test.draft('{"max": 4}', '5'), '2-4'),
    (test.draft('{"max": 4}', '3'), '2-3'),
    (test.draft('null', '5'), '2-5'),
    (test.draft('{"max": 4}') || test.draft('{"max": 4}', '5'), '2-5'),
    (test.draft('{"max": "four"}'), '23514'),
    ('UPDATE regions SET slug = slug', '23514');
INSERT INTO test.causes
SELECT format($$SELECT test.be('authenticated', %L); SELECT %s$$, account, call), '42501'
FROM unnest(ARRAY[NULL, test.id(77)]) account, unnest(ARRAY[
    'cancel(test.linkup())', 'broadcast(test.linkup())', 'lock_linkup(test.linkup(), 0)', 'leave(test.linkup())',
    $$invite_user(test.linkup(), test.id(6), 'six')$$, format('accept_invite(%L)', test.invite(4)), format('decline_invite(%L)', test.invite(2)),
    'delete_user(test.id(1))', 'delete_user(NULL)', $$create_linkup(test.id(1), test.id(9), '{"activity_key": "tea"}', 'tea')$$]) call;
CALL test.check_causes();

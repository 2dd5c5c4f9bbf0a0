-- modules: spaces
-- A person who is not a member of a space tries to vote and comment there. The attempts are
-- repeated without the triggers, without row-level security, with an automod rule and with a wider
-- policy.
SET search_path = spaces;
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be(1);
INSERT INTO spaces (id, slug, name) VALUES (test.id(10), 'garden', 'Garden');
INSERT INTO posts (id, space_id, title, body) VALUES (test.id(20), test.id(10), 'Pruning', 'When?');
RESET ROLE;
CREATE PROCEDURE test.is_refused() LANGUAGE sql AS $body$
    SELECT test.be(2);
    SELECT test.fails($$INSERT INTO votes (space_id, post_id, value) VALUES (test.id(10), test.id(20), 1)$$, '42501', 'only members');
    SELECT test.fails($$INSERT INTO comments (space_id, post_id, body) VALUES (test.id(10), test.id(20), 'https://spam.example')$$,
                      '42501', 'only members');
    RESET ROLE;
$body$;
CALL test.is_refused();

BEGIN;
ALTER TABLE votes DISABLE TRIGGER votes_prepare, DISABLE TRIGGER votes_weigh;
ALTER TABLE comments DISABLE TRIGGER comments_admit;
CALL test.is_refused();
ROLLBACK;

BEGIN;
ALTER TABLE votes DISABLE ROW LEVEL SECURITY;
ALTER TABLE comments DISABLE ROW LEVEL SECURITY;
CALL test.is_refused();
ROLLBACK;

-- A rule of the space does not answer first.
INSERT INTO automod_rules (space_id, rule_type, config)
VALUES (test.id(10), 'banned_domain', '{"domains": ["spam.example"], "action": "refuse"}');
CALL test.is_refused();

-- A wider policy of the application lets no stranger in.
DELETE FROM automod_rules;
CREATE POLICY own ON votes TO authenticated USING (true);
CREATE POLICY own ON comments TO authenticated USING (true);
CALL test.is_refused();

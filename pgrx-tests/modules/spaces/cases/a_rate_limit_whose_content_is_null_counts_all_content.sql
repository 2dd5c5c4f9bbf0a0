-- modules: spaces
-- A form sends the optional key "content" of a rate limit as JSON null.
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be(1);
SELECT id AS space FROM spaces.create_space('garden', 'Garden') \gset
INSERT INTO spaces.automod_rules (space_id, rule_type, config)
VALUES (:'space', 'rate_limit', '{"count": 1, "seconds": 3600, "content": null}');
SELECT test.be(2);
SELECT spaces.join_space(:'space');
INSERT INTO spaces.posts (space_id, title) VALUES (:'space', 'First');
SELECT test.fails(format($$INSERT INTO spaces.posts (space_id, title) VALUES (%L, 'Second')$$, :'space'), '23514');

-- modules: forum
-- slow
-- The owner adds columns to the forum's posts, and protects and validates them. Then the module is
-- repaired, and updated by a release that protects one column less.
SET search_path = forum, community_core;
ALTER TABLE community_posts ADD is_featured boolean NOT NULL DEFAULT false, ADD site text;
SELECT protect_columns('community_posts', functions => '{"is_featured": "feature(id)"}');
SELECT create_value_rules('community_posts', '{"site": "link", "title": "text 5"}');
INSERT INTO auth.users (id) VALUES (test.id(1)), (test.id(2));
SELECT test.be(1);
INSERT INTO community_posts (content) VALUES ('Hello');
SELECT test.be('none');

CREATE PROCEDURE test.expect_rules_of_module() LANGUAGE sql AS $body$
    SELECT test.equal(string_agg(name, ' '), NULL, 'differences') FROM verify_module();
    SELECT test.be(1);
    SELECT test.fails('UPDATE community_posts SET author_id = test.id(2)', '42501', 'author_id'),
           test.fails($$UPDATE community_posts SET content = repeat('x', 1000000)$$, '23514', 'content');
    UPDATE community_posts SET likes_count = 1000;
    SELECT test.equal(likes_count, 0, 'likes') FROM community_posts;
    SELECT test.be('none');
    SELECT test.equal(count(*), 1, 'quotas') FROM attachments('community_posts') WHERE name = 'zz_count_quota';
$body$;
CREATE PROCEDURE test.expect_all_rules() LANGUAGE sql AS $body$
    CALL test.expect_rules_of_module();
    SELECT test.be(1);
    SELECT test.fails('UPDATE community_posts SET is_featured = true', '42501', 'feature'),
           test.fails($$INSERT INTO community_posts (content, is_featured) VALUES ('Mine', true)$$, '23514', 'is_featured'),
           test.fails($$UPDATE community_posts SET site = 'javascript:alert(1)'$$, '23514', 'site'),
           test.fails($$UPDATE community_posts SET title = 'Too long'$$, '23514', 'title');
    SELECT test.be('none');
$body$;
CALL test.expect_all_rules();

SELECT test.fails(format($$SELECT create_value_rules('community_posts', %s)$$, arguments), '22023', 'module.* Omit')
FROM (VALUES ($$'{"content": "text 9999999"}'$$), ($$'{"content": "name"}'$$), ($$quota => 'reports'$$)) AS weaker (arguments);

ALTER TABLE community_posts DISABLE TRIGGER _protect_columns, DISABLE TRIGGER _protect_values;
SELECT install_module('forum');
CALL test.expect_all_rules();

-- The previous release has also protected the column content.
SELECT format('CREATE OR REPLACE TRIGGER _protect_columns%s', split_part(replace(pg_get_triggerdef(oid), '"immutable":[', '"immutable":["content",'), tgname, 2))
FROM pg_trigger WHERE (tgrelid, tgname) = ('community_posts'::regclass, '_protect_columns') \gexec
UPDATE community_state.module_object SET definition = replace(definition, '"immutable":[', '"immutable":["content",')
WHERE (relation, kind, name) = ('community_posts', 'trigger', '_protect_columns');
UPDATE community_state.module SET version = '0.13.0';
SELECT FROM migrate_modules();
CALL test.expect_all_rules();

SELECT unprotect_columns('community_posts'), drop_value_rules('community_posts');
CALL test.expect_rules_of_module();
SELECT test.be(1);
UPDATE community_posts SET is_featured = true, site = 'javascript:alert(1)', title = 'Long enough';

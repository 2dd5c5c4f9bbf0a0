-- modules: none
-- A feed item references an imported post. Its site_id equals the id of another one.
SET search_path = public, community_core;
CREATE TABLE django_content_type (id int PRIMARY KEY, app_label text, model text);
INSERT INTO django_content_type VALUES (7, 'blog', 'post');
CREATE TABLE blog_post (id int PRIMARY KEY);
CREATE TABLE feed_item (id int PRIMARY KEY, content_type_id int REFERENCES django_content_type, object_id int, site_id int);
SELECT audit_tables();
SET community_core.audit_context = 'import';
INSERT INTO blog_post VALUES (1), (2);
RESET community_core.audit_context;
INSERT INTO feed_item VALUES (1, 7, 2, 1);

SELECT set_option('public_audit.audit_log', 'ignore_references', 'public.feed_item.object_id');
SELECT test.equal(string_agg(outcome, ', '), 'reverted, reverted') FROM revert_changes('blog_post', context => 'import');

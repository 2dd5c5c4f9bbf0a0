-- modules: all
INSERT INTO auth.users (id, email) SELECT test.id(n), n || 'x@example.org' FROM generate_series(1, 4) n;
SELECT test.be('service_role');
INSERT INTO founders.founder_connections (requester_id, recipient_id, status)
VALUES (test.id(1), test.id(2), 'accepted'), (test.id(1), test.id(3), 'declined'), (test.id(1), test.id(4), 'blocked');
INSERT INTO founders.engagement_streaks (user_id, current_streak) VALUES (test.id(1), 3);
INSERT INTO tenancy.organizations (name, slug) VALUES ('Acme & Co.', 'acme--co_7-');
SELECT test.fails($$INSERT INTO tenancy.organizations (name, slug) VALUES ('Up', '..')$$, '23514');
INSERT INTO forum.community_resources (id, title, description, type, category, format, file_url, published_at)
VALUES (test.id(1), 'Plan', 'A plan', 'guide', 'business', 'PDF', 'https://example.org/plan', now());
INSERT INTO forum.resource_downloads (resource_id, user_id, email) VALUES (test.id(1), NULL, '1X@Example.org'), (test.id(1), test.id(1), 'work@example.org');

SELECT test.be(4);
SELECT founders.unblock_member(test.id(1));
SELECT test.equal(array_agg(status), '{blocked}', 'neither person lifts an imported block alone') FROM founders.founder_connections;
SELECT test.fails($$INSERT INTO founders.founder_connections (recipient_id, status) VALUES (test.id(2), 'accepted')$$, '23514');
SELECT test.be('anon');
SELECT forum.download_resource(test.id(1), '1x@example.org');
SELECT test.be('none');
SELECT test.equal(count(*), 2, 'both spellings are one guest') FROM forum.resource_downloads;
DELETE FROM auth.users WHERE id = test.id(1);
SELECT test.equal(count(email), 0) FROM forum.resource_downloads;

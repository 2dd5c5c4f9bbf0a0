-- modules: none
-- Ada's team gives up two slugs. A team without an owner takes one, and a team whose owner then leaves takes the other.
\ir ../removal.sql
CREATE TABLE teams (id int PRIMARY KEY, owner_id int REFERENCES users ON DELETE CASCADE, slug text NOT NULL UNIQUE);
CREATE TABLE pages (id int PRIMARY KEY, team_slug text NOT NULL REFERENCES teams (slug) ON UPDATE CASCADE ON DELETE CASCADE, title text);
SELECT audit_tables();
SELECT declare_rows('teams', 'owner_id', 'own'), declare_rows('pages', 'team_slug', 'own');
INSERT INTO teams VALUES (1, 1, 'acme');
INSERT INTO pages VALUES (1, 'acme', 'private');
UPDATE teams SET slug = 'beta';
UPDATE teams SET slug = 'quince';
INSERT INTO teams VALUES (2, NULL, 'acme'), (3, 2, 'beta');
UPDATE teams SET owner_id = NULL WHERE id = 3;
INSERT INTO pages VALUES (2, 'acme', 'handbook'), (3, 'beta', 'roadmap');

DELETE FROM users WHERE id = 1;
SELECT test.equal(test.logged('title'), 'handbook, roadmap');
DELETE FROM pages;
SELECT test.let_days_pass(2);
SELECT test.equal(test.logged('title'), 'handbook, roadmap', 'after a later search');

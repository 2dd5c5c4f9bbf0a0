-- modules: none
-- An import creates a tree of pages with a picture each, and a reader comments on one page.
\ir ../reverting.sql
CREATE TABLE pages (id int PRIMARY KEY, parent_id int REFERENCES pages ON DELETE CASCADE);
CREATE TABLE pictures (id int PRIMARY KEY, page_id int REFERENCES pages ON DELETE CASCADE);
CREATE TABLE comments (id int PRIMARY KEY, page_id int REFERENCES pages ON DELETE CASCADE);
SELECT audit_tables();
CALL mistake('job', 'INSERT INTO pages VALUES (1, NULL), (2, 1), (3, 1)', 'INSERT INTO pages VALUES (4, 2), (5, 2), (6, 4)',
                    'INSERT INTO pictures SELECT id, id FROM pages');
CALL later('31', 'INSERT INTO comments VALUES (1, 4)');
SELECT lines(revert('pages', '{partial}'));
SELECT test.equal(array_agg(id ORDER BY id), '{1, 2, 4}', 'pages') FROM pages;
SELECT test.equal(array_agg(id ORDER BY id), '{1, 2, 4}', 'pictures') FROM pictures;

-- modules: none
-- create_counter, create_sum and create_average protect their columns, and find the parent's key as create_rollup does.
CREATE TABLE posts (id int PRIMARY KEY, slug int UNIQUE, votes int NOT NULL DEFAULT 0, total int NOT NULL DEFAULT 0, mean numeric, rated int DEFAULT 0);
CREATE TABLE votes (slug int REFERENCES posts (slug), "Stars" int);
CREATE INDEX ON votes (slug);
INSERT INTO posts (id, slug) VALUES (1, 2), (2, 1);
SELECT community_core.create_counter('votes', 'slug', 'posts', 'votes');
SELECT community_core.create_sum('votes', 'slug', 'Stars', 'posts', 'total');
SELECT community_core.create_average('votes', 'slug', 'Stars', 'posts', 'mean', count => 'rated');
INSERT INTO votes VALUES (2, 4), (2, 2), (2, NULL);
UPDATE posts SET votes = 0, total = 0, mean = 0, rated = 0;
SELECT test.equal((votes, total, mean, rated), (3, 6, 3::numeric, 2)) FROM posts WHERE id = 1;

SELECT test.fails($$SELECT community_core.drop_counter('votes', 'Stars', 'posts', 'votes')$$, '42704');
SELECT community_core.drop_counter('votes', 'slug', 'posts', 'votes');
SELECT test.equal(string_agg(column_name, ', ' ORDER BY column_name), 'mean, rated, total') FROM community_core.rollups('posts');

-- Without a foreign key, a unique id is the key if the primary key cannot be.
CREATE TABLE pages (number serial PRIMARY KEY, id uuid UNIQUE, views int NOT NULL DEFAULT 0);
CREATE TABLE views (page_id uuid);
CREATE INDEX ON views (page_id);
SELECT community_core.create_counter('views', 'page_id', 'pages', 'views');
SELECT test.equal(parent_key, '{id}') FROM community_core.rollups('pages');

-- If both fit, the caller must choose.
CREATE TABLE books (number int PRIMARY KEY, id int UNIQUE, loans int NOT NULL DEFAULT 0);
CREATE TABLE loans (book_id int);
SELECT test.fails($$SELECT community_core.create_counter('loans', 'book_id', 'books', 'loans')$$, '42830', 'parent_key');

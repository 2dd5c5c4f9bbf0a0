-- A counter with a filter, and one comment that counts.
CREATE TABLE post (id int PRIMARY KEY, comments int NOT NULL DEFAULT 0);
CREATE TABLE comment (post_id int, hidden boolean DEFAULT false);
SELECT community_core.create_counter('comment', 'post_id', 'post', 'comments', filter => 'NOT hidden');
INSERT INTO post VALUES (1);
INSERT INTO comment VALUES (1);

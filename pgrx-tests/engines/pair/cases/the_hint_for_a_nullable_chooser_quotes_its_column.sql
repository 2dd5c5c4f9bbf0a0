-- modules: none
CREATE TABLE matches (a int, b int, UNIQUE (a, b), CHECK (a < b));
CREATE TABLE swipes ("userId" int, "targetId" int NOT NULL, liked boolean NOT NULL, UNIQUE ("userId", "targetId"));
\set create 'SELECT community_core.create_mutual_choice(''swipes'', ''{}'', ''userId'', ''targetId'', ''liked'', ''matches'')'

SELECT test.fails(:'create', '42P16', 'ALTER TABLE public.swipes ALTER "userId" SET NOT NULL');
ALTER TABLE public.swipes ALTER "userId" SET NOT NULL;
:create;
INSERT INTO swipes VALUES (1, 2, true), (2, 1, true);
SELECT test.equal(count(*), 1) FROM matches;

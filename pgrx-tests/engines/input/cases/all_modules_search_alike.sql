-- modules: all
-- slow
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
CREATE TABLE test.texts (number serial, words text);
INSERT INTO test.texts (words) VALUES (E'Cafe\u0301 in der Straße'), ('阳台上怎么种番茄'), ('東京でラーメンを食べた'), ('서울에서 만나요'),
    ('Tomatoes - yellow leaves'), ('Tomatoes “ripen” slowly'), ('Use Vec<String> & <img src=x>');
INSERT INTO auth.users (id) SELECT test.id(10 + number) FROM test.texts;
INSERT INTO spaces.spaces (id, slug, name, language) VALUES (test.id(1), 'a', 'A', 'english'), (test.id(2), 'b', 'B', 'spanish');
INSERT INTO spaces.posts (id, space_id, title, body) SELECT test.id(10 + number), test.id(1), 'Note', words FROM test.texts;
INSERT INTO forum.community_posts (id, author_id, content) SELECT test.id(10 + number), test.id(1), words FROM test.texts;
INSERT INTO founders.community_profiles (user_id, display_name, bio) SELECT test.id(10 + number), 'Member', words FROM test.texts;
INSERT INTO founders.community_profiles (user_id, display_name) VALUES (test.id(2), 'José García-Łopez');
INSERT INTO founders.consent_preferences (user_id, category, enabled) SELECT user_id, 'directory', true FROM founders.community_profiles;
INSERT INTO spaces.posts (space_id, title) VALUES (test.id(1), 'Who are we?'), (test.id(2), 'Informaciones útiles');

SELECT test.be(1);
SELECT test.equal(ARRAY(SELECT id FROM spaces.search(query) ORDER BY 1), ids, 'spaces: ' || query),
       test.equal(ARRAY(SELECT target_id FROM forum.search_forum(query) ORDER BY 1), ids, 'forum: ' || query),
       test.equal(ARRAY(SELECT user_id FROM founders.search_members(query) ORDER BY 1), ids, 'founders: ' || query)
FROM (VALUES ('cafe', '{1}'::int[]), ('CAFÉ strasse', '{1}'), ('ｃａｆｅ', '{1}'), ('番茄', '{2}'), ('茄', '{2}'), ('茄番', '{}'),
             ('"种番茄"', '{2}'), ('ﾗｰﾒﾝ', '{3}'), (normalize('서울', NFD), '{4}'), ('Tomatoes - yellow', '{5}'),
             ('tomatoes --yellow', '{5}'), ('tomatoes -leaves', '{6}'), ('tomatoes -slowly', '{5}'), ('tomatoes -"yellow leaves"', '{6}'),
             ('"leaves yellow"', '{}'), ('ripen or 番茄', '{2,6}'), ('string', '{7}'), (repeat('-', 33) || 'ripen', '{6}'),
             (repeat('- ', 200), '{}'), ('\''(:*&|!', '{}'), ('', '{}')) AS v (query, numbers),
     LATERAL (SELECT ARRAY(SELECT test.id(10 + n) FROM unnest(numbers) n)) AS wanted (ids);

SELECT test.equal((SELECT user_id FROM founders.search_members(query)), test.id(2), query)
FROM unnest('{jo,Jos Garc,lop,garcia-l,jose -jo}'::text[]) AS query;
SELECT test.equal((SELECT title FROM spaces.search('Who are we?')), 'Who are we?');
SELECT test.equal((SELECT title FROM spaces.search('información utiles')), 'Informaciones útiles');
SELECT test.equal((SELECT excerpt FROM forum.search_forum('vec')), 'Use <b>Vec</b>&lt;String&gt; &amp; &lt;img src=x&gt;');
SELECT test.equal((SELECT excerpt FROM spaces.search('vec')), 'Use ⟦Vec⟧<String> & <img src=x>');
SELECT test.equal((SELECT excerpt FROM spaces.search('番茄')), '阳台上怎么种⟦番茄⟧');
SELECT test.equal((SELECT excerpt FROM spaces.search('café')), E'⟦Cafe\u0301⟧ in der Straße');
SELECT test.equal(community_core.search_excerpt('english', repeat('a ', 99) || 'beans' || repeat(' b', 99), 'bean'),
                  repeat('a ', 5) || '⟦beans⟧' || repeat(' b', 24));

-- The longest post with the most different words fits into a tsvector.
SELECT test.holds(length(community_core.search_vector('simple', NULL, string_agg(chr(19968 + abs(hashint4(n) % 20000)), ''))) > 50000)
FROM generate_series(1, 100000) n;

-- The index does not keep a role of the application from writing.
SELECT test.be('none');
BEGIN;
CREATE ROLE search_importer BYPASSRLS;
GRANT USAGE ON SCHEMA forum TO search_importer;
GRANT INSERT ON forum.community_posts TO search_importer;
SET ROLE search_importer;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(1), 'Imported');
ROLLBACK;

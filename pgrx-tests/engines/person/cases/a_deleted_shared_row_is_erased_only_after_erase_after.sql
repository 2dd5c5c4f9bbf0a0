-- modules: none
-- slow
-- Ada is erased, and her shared article stays. Somebody deletes it much later, which erase_after leaves time to revert.
\ir ../delay.sql
CREATE TABLE articles (id int PRIMARY KEY, author_id int, body text);
CREATE TABLE sections (id int PRIMARY KEY, article_id int NOT NULL REFERENCES articles ON DELETE CASCADE, body text);
SELECT audit_changes('articles', erasable => true), audit_changes('sections', erasable => true);
SELECT declare_rows('articles', 'author_id', 'shared'), declare_rows('sections', 'article_id', 'shared'), declare_rows('pages', 'diary_id', 'own');
CREATE VIEW test.quinces AS SELECT count(*) AS entries FROM audit_log WHERE concat(old_data, new_data) LIKE '%on quinces%';
SELECT test.join(1, 'ada');
INSERT INTO articles VALUES (1, 1, 'on quinces');
INSERT INTO sections VALUES (1, 1, 'on quinces');
DELETE FROM users;
SELECT erase_person('users', '1');

DELETE FROM articles;
UPDATE community_state.erasure SET erased_at = now() - interval '31 days';
CALL maintain();
SELECT test.equal(entries, 4, 'entries while the deletion can be reverted') FROM test.quinces;
SELECT test.equal(count(*), 1, 'erasures that are repeated beyond their 30 days') FROM community_state.erasure;
SELECT test.equal(string_agg(detail, '; '), NULL) FROM status() WHERE check_name = 'personal_data_in_log' AND level <> 'ok';

SELECT set_option('audit_log', 'erase_after', '1 millisecond');
SELECT repeat_erasures();
SELECT test.equal(entries, 0, 'entries after the delay') FROM test.quinces;
SELECT test.equal(count(*), 0, 'erasures that are still repeated') FROM community_state.erasure;

-- modules: spaces
-- slow
\ir ../../../support/consequences/table.sql
CREATE EXTENSION dblink;
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(3));
INSERT INTO tags (id, space_id, name) VALUES (test.id(71), test.id(10), 'beans'), (test.id(72), test.id(10), 'pulses');
INSERT INTO posts (id, space_id, author_id, post_type, title)
VALUES (test.id(40), test.id(10), test.id(1), 'question', 'Peat?'), (test.id(41), test.id(10), test.id(3), 'post', 'Beans');
INSERT INTO post_tags (post_id, tag_id) VALUES (test.id(41), test.id(71));
INSERT INTO answers (id, question_id, author_id, body) VALUES (test.id(42), test.id(40), test.id(3), 'No.');
INSERT INTO comments (id, post_id, author_id, body) VALUES (test.id(43), test.id(40), test.id(3), 'Never.');

INSERT INTO test.things VALUES
    ('posts', $$SELECT sum(post_count) FROM tags$$), ('answers', $$SELECT answer_count FROM questions$$),
    ('comments', $$SELECT sum(comment_count) FROM posts$$), ('wrong', $$SELECT count(*) FROM community_core.verify_counters('tags')$$);
INSERT INTO test.causes
SELECT format(change, kind, number), CASE WHEN is_hidden THEN counts ELSE '1 | 1 | 1 | 0' END
FROM (VALUES ('post', 41, '0 | 1 | 1 | 0'), ('answer', 42, '1 | 0 | 1 | 0'), ('comment', 43, '1 | 1 | 0 | 0')) AS texts (kind, number, counts), (VALUES
    ($$SELECT sanction_content(%L, test.id(%s), 'removal', 'Spam')$$, true),
    ($$SELECT sanction_content(%L, test.id(%s), 'quarantine', 'Spam')$$, true),
    ($$SELECT reverse_sanction(id) FROM sanction_content(%L, test.id(%s), 'removal', 'Spam')$$, false),
    ($$SELECT test.be(3), delete_%s(test.id(%s))$$, true),
    ($$SELECT test.be(3), delete_%1$s(test.id(%2$s)), restore_content(%1$L, test.id(%2$s))$$, false),
    ($$INSERT INTO automod_rules (space_id, rule_type, config) VALUES (test.id(10), 'banned_domain', '{"domains": ["spam.example"], "action": "hold"}');
       SELECT test.be(3); UPDATE %ss SET body = 'https://spam.example' WHERE id = test.id(%s)$$, true),
    ($$SELECT sanction(test.id(3), 'shadow_ban', 'Spam')$$, false)) AS changes (change, is_hidden);
INSERT INTO test.causes VALUES
    ($$UPDATE posts SET state = 'held' WHERE id = test.id(41); SELECT test.be(3);
       INSERT INTO post_tags (post_id, tag_id, is_published) VALUES (test.id(41), test.id(72), true);
       UPDATE post_tags SET is_published = true$$, '0 | 1 | 1 | 0'),
    ($$UPDATE posts SET state = 'held' WHERE id = test.id(41); SELECT merge_tags(test.id(71), test.id(72))$$, '0 | 1 | 1 | 0');
CALL test.check_causes();

INSERT INTO topic_pages (tag_id, layout) VALUES (test.id(71), '{"of": "beans"}');
INSERT INTO test.things VALUES ('pages', $$SELECT test.number(tag_id) || (layout ->> 'of') FROM topic_pages$$);
INSERT INTO test.causes VALUES
    ($$SELECT test.be(1), merge_tags(test.id(71), test.id(72))$$, '72beans'),
    ($$INSERT INTO topic_pages (tag_id, layout) VALUES (test.id(72), '{"of": "pulses"}'); SELECT merge_tags(test.id(71), test.id(72))$$, '71beans 72pulses');
CALL test.check_causes();

-- One session tags a post while another removes it.
SELECT dblink_connect('other', format('dbname=%s user=%s host=%s port=%s', current_database(), current_user, :'HOST', :'PORT'));
SELECT pid AS other FROM dblink('other', 'SELECT pg_backend_pid()') AS r (pid int) \gset
CREATE PROCEDURE test.await(pid int) LANGUAGE plpgsql AS $$
BEGIN
    WHILE pg_blocking_pids(pid) = '{}' AND dblink_is_busy('other') = 1 LOOP END LOOP;
END
$$;
BEGIN;
SELECT sanction_content('post', test.id(41), 'removal', 'Spam');
SELECT dblink_send_query('other', $$INSERT INTO spaces.post_tags (post_id, tag_id) VALUES (test.id(41), test.id(72))$$);
CALL test.await(:other);
COMMIT;
SELECT * FROM dblink_get_result('other') AS r (result text);
SELECT test.equal(sum(post_count), 0) FROM tags;

-- Writes rows after the rename of posts.hidden, and fails unless the engines work.
INSERT INTO members (id, name, password) SELECT n, 'Member ' || n, 'secret' FROM generate_series(1, 5) n;
INSERT INTO consents (user_id, category, enabled) SELECT id, 'benchmarks', true FROM members;
INSERT INTO posts (id, author_id, is_hidden, made_at) VALUES (1, 1, false, '2020-01-01'), (2, 1, true, '2020-01-01');
INSERT INTO choices (chooser, target, yes) VALUES (2, 1, true), (1, 2, true);
INSERT INTO contacts (a, b) VALUES (4, 3);
CALL community_core.apply_retention();
DO $$
BEGIN
    ASSERT (SELECT post_count FROM members WHERE id = 1) = 1, 'counter';
    ASSERT (SELECT array_agg(id) FROM posts) = '{1}', 'retention';
    ASSERT (SELECT count(*) FROM contacts WHERE a < b) = 2, 'pairs';
    ASSERT (SELECT count(*) FROM side.audit_log WHERE operation = 'INSERT') = 5, 'recording';
    ASSERT (SELECT count(*) FROM community_core.export_person_of('members', '1')) = 5, 'export';
    ASSERT community_core.refresh_benchmark('side.activity'), 'benchmark';
    ASSERT (SELECT count(DISTINCT engine) FROM community_core.attachments()) >= 11, 'engines';
    ASSERT NOT EXISTS (SELECT FROM community_core.status() WHERE level = 'error'), 'status';
END
$$;

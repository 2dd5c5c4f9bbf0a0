-- Reverts of one change, of bulk changes and of a loop of transactions, beside a link table without a key.
SET community_core.side_schema = 'side';
CREATE TABLE albums (id int PRIMARY KEY, title text);
CREATE TABLE photos (id int PRIMARY KEY, album_id int REFERENCES albums ON DELETE CASCADE);
CREATE INDEX ON photos (album_id);
CREATE TABLE taggings (photo int, tag int);
SELECT community_core.audit_tables();
CREATE PROCEDURE in_requests(prefix text, statement text) LANGUAGE plpgsql AS $$
BEGIN
    FOR request IN 1..7 LOOP
        PERFORM set_config('community_core.audit_context', prefix || request, true);
        EXECUTE statement USING request;
        COMMIT;
    END LOOP;
END $$;
CREATE PROCEDURE rename_one_by_one(first_id int, last_id int) LANGUAGE plpgsql AS $$
BEGIN
    FOR album IN first_id..last_id LOOP
        PERFORM set_config('community_core.audit_context', 'loop', true);
        UPDATE albums SET title = 'Loop' WHERE id = album;
        COMMIT;
    END LOOP;
END $$;
-- data
INSERT INTO albums SELECT n, 'Album' FROM generate_series(1, <n>) n;
INSERT INTO photos SELECT id, id FROM albums;
INSERT INTO taggings SELECT id, 1 FROM photos;
-- operations
first: CALL in_requests('edit ', $$UPDATE albums SET title = 'One' WHERE id = $1$$)
first: CALL in_requests('removal ', 'DELETE FROM albums WHERE id = 10 + $1')
first: CALL rename_one_by_one(21, 20 + <n> / 20)
first: CALL in_requests('bulk ', $$UPDATE albums SET title = 'Bulk' WHERE id > <n> / 2 AND id % 20 = $1$$)
first: CALL in_requests('purge ', 'DELETE FROM albums WHERE id > <n> / 2 AND id % 20 = 10 + $1')
first: CALL in_requests('import ', 'INSERT INTO albums SELECT $1 * <n> + n FROM generate_series(1, <n> / 20) n')
all: SELECT community_core.revert_changes('albums', context => 'loop', dry_run => true)
one: SELECT community_core.revert_changes('albums', context => 'edit <i>')
all: SELECT community_core.revert_changes('albums', context => 'import <i>')
one: SELECT community_core.revert_changes('albums', context => 'removal <i>')
all: SELECT community_core.revert_changes('albums', context => 'bulk <i>')
all: SELECT community_core.revert_changes('albums', context => 'purge <i>')
one: SELECT community_core.undo_transaction('albums', (SELECT entry FROM community_core.audit_feed('albums', context => 'edit <i>')))
one: SELECT community_core.restore_row('albums', '<i>', (SELECT entry FROM community_core.audit_feed('albums', context => 'edit <i>')), before => true)

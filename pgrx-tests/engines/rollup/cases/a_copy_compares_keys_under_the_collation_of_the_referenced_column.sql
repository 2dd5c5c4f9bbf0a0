-- modules: none
-- slow
-- Links copy the note of a tag. Their column and the tags' names have different collations, one of which ignores case.
SET search_path = public, community_core;
-- From version 16, even a server without ICU lists the ICU collation "unicode", so look for one that initdb imports.
SELECT EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu') AS has_icu, current_setting('server_version_num')::int < 180000 AS allows_key \gset
\if :has_icu
    CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
\else
    CREATE COLLATION any_case FROM "POSIX";
\endif

CREATE PROCEDURE play(of_tags text, of_links text, constraints text DEFAULT '') LANGUAGE plpgsql AS $$
DECLARE
    write text;
BEGIN
    EXECUTE format('CREATE TABLE tags (name text COLLATE %I PRIMARY KEY, note text)', of_tags);
    EXECUTE format('CREATE TABLE links (id serial PRIMARY KEY, tag varchar(20) COLLATE %I %s, note text)', of_links, constraints);
    EXECUTE format('CREATE VIEW wrong AS SELECT FROM links l LEFT JOIN tags t ON t.name = l.tag COLLATE %I WHERE l.note IS DISTINCT FROM t.note', of_tags);
    CREATE INDEX ON links (tag);
    INSERT INTO tags VALUES ('Spam', 'banned'), ('Ham', 'fine');
    INSERT INTO links (tag) VALUES ('Spam'), ('ham');
    PERFORM create_rollup('links'::text::regclass, 'note', 'max(note)', 'tags'::text::regclass, '{name}', '{tag}');

    FOREACH write IN ARRAY ARRAY[
        'SELECT', $w$INSERT INTO links (tag) VALUES ('spam'), ('Ham')$w$, $w$UPDATE tags SET note = note || '!'$w$,
        $w$UPDATE links SET tag = 'HAM' WHERE tag = 'Ham'$w$, $w$INSERT INTO tags VALUES ('spam', 'small') ON CONFLICT DO NOTHING$w$,
        $w$UPDATE tags SET name = 'SPAM', note = 'loud' WHERE name = 'Spam'$w$, $w$DELETE FROM tags WHERE name = 'Ham'$w$] LOOP
        EXECUTE write;
        PERFORM test.equal(count(*), 0, format('wrong links of %s to tags of %s after %s', of_links, of_tags, write)) FROM wrong;
        PERFORM test.equal(count(*), 0, 'differences') FROM verify_counters();
    END LOOP;

    -- A verification finds the values that a comparison under the links' collation would have stored.
    SET LOCAL session_replication_role = replica;
    UPDATE links SET note = (SELECT max(note) FROM tags WHERE name = tag COLLATE "C") WHERE tag = 'spam';
    SET LOCAL session_replication_role = origin;
    PERFORM test.equal(count(*), (SELECT count(*) FROM wrong), 'differences after a bulk load') FROM verify_counters();
    PERFORM recount_counters('links'::text::regclass);
    PERFORM test.equal(count(*), 0, 'wrong links after a recount') FROM wrong;
    DROP TABLE links, tags CASCADE;
END $$;
CALL play('any_case', 'default');
CALL play('any_case', 'C');
CALL play('default', 'any_case');
CALL play('C', 'any_case');
CALL play('C', 'POSIX');

\if :has_icu
    \if :allows_key
        CALL play('any_case', 'default', 'REFERENCES tags ON DELETE CASCADE');
        -- `spam` and `Spam` are different values for this unique constraint, but reference one tag.
        CALL play('any_case', 'default', 'UNIQUE REFERENCES tags ON DELETE CASCADE');
    \endif

    -- A new link and a change of its tag wait for each other, although they spell the key differently.
    \ir ../../../support/race.sql
    CREATE TABLE tags (name text COLLATE any_case PRIMARY KEY, note text);
    CREATE TABLE links (id serial PRIMARY KEY, tag text, note text);
    CREATE INDEX ON links (tag COLLATE any_case);
    INSERT INTO tags VALUES ('Spam', 'old');
    SELECT create_rollup('links', 'note', 'max(note)', 'tags', '{name}', '{tag}');
    CALL test.race($$INSERT INTO links (tag) VALUES ('sPAM')$$, $$UPDATE tags SET note = 'new'$$);
    SELECT test.equal(error, NULL), test.equal((SELECT note FROM links), 'new') FROM test.other;
\endif

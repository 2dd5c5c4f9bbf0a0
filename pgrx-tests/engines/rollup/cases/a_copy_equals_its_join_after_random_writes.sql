-- modules: none
-- slow
-- Partitioned tables with quoted names and a composite key with a uuid. A link copies three values from its thread and one
-- from its tag, and its primary key changes. Each kind of foreign key and each timing gets its own random transactions.
SET search_path = public, community_core;
CREATE PROCEDURE create_tables(foreign_key text, at_commit boolean) LANGUAGE plpgsql AS $$
BEGIN
    CREATE TABLE "Thread" (site int, "Id" uuid, title text, score int, gone date, PRIMARY KEY (site, "Id")) PARTITION BY LIST (site);
    CREATE TABLE thread_0 PARTITION OF "Thread" FOR VALUES IN (0);
    CREATE TABLE thread_1 PARTITION OF "Thread" DEFAULT;
    CREATE TABLE tag (id int PRIMARY KEY, name text, used int NOT NULL DEFAULT 0);
    CREATE TABLE "Link" (id int PRIMARY KEY, site bigint, "threadId" uuid, tag_id int REFERENCES tag,
        "isLive" boolean NOT NULL DEFAULT false, title text DEFAULT 'none', score int, tag_name text) PARTITION BY HASH (id);
    CREATE TABLE link_0 PARTITION OF "Link" FOR VALUES WITH (MODULUS 2, REMAINDER 0);
    CREATE TABLE link_1 PARTITION OF "Link" FOR VALUES WITH (MODULUS 2, REMAINDER 1);
    CREATE INDEX ON "Link" (site, "threadId");
    CREATE INDEX ON "Link" (tag_id);
    IF foreign_key IS NOT NULL THEN
        EXECUTE 'ALTER TABLE "Link" ADD FOREIGN KEY (site, "threadId") REFERENCES "Thread" ' || foreign_key;
    END IF;
    INSERT INTO tag SELECT n, n FROM generate_series(0, 2) AS n;
    INSERT INTO "Thread" SELECT n % 2, test.id(n / 2), n, n FROM generate_series(0, 5) AS n;

    PERFORM create_rollup('"Link"'::text::regclass, name, aggregate, '"Thread"'::text::regclass, '{site,Id}', '{site,threadId}', at_commit => at_commit)
    FROM (VALUES ('isLive', 'max(gone IS NULL)'), ('title', 'last(title ORDER BY score)'), ('score', 'min(score) FILTER (WHERE score > 2)')) AS r (name, aggregate);
    PERFORM create_rollup('"Link"'::text::regclass, 'tag_name', 'first(name ORDER BY id)', 'tag'::text::regclass, '{id}', '{tag_id}', at_commit => at_commit);
    PERFORM create_rollup('tag'::text::regclass, 'used', 'count(*) FILTER (WHERE "isLive")', '"Link"'::text::regclass, at_commit => at_commit);
END $$;

CREATE FUNCTION roll(sides int) RETURNS int LANGUAGE sql RETURN floor(random() * sides);
CREATE FUNCTION any_write() RETURNS text LANGUAGE sql RETURN format((ARRAY[
    'INSERT INTO "Link" VALUES (%3$s, %1$s, %2$L, %4$s, true, ''forged'')',
    'INSERT INTO "Link" SELECT %3$s + row_number() OVER (), site, "Id", %4$s FROM "Thread" ON CONFLICT (id) DO UPDATE SET site = excluded.site, "threadId" = excluded."threadId"',
    'INSERT INTO "Link" VALUES (%3$s, %1$s, %2$L, %4$s); UPDATE "Link" SET id = id + 100 WHERE id = %3$s',
    'UPDATE "Link" SET site = %1$s, "threadId" = %2$L WHERE id %% 5 = %4$s',
    'UPDATE "Link" SET "threadId" = NULL WHERE id = %3$s',
    'UPDATE "Link" SET tag_id = %4$s, "isLive" = true WHERE site = %1$s',
    'DELETE FROM "Link" WHERE id %% 7 = %4$s',
    'INSERT INTO "Thread" VALUES (%1$s, %2$L, NULL, %3$s) ON CONFLICT (site, "Id") DO UPDATE SET score = excluded.score',
    'WITH new AS (INSERT INTO "Link" VALUES (%3$s, %1$s, %2$L, %4$s)) INSERT INTO "Thread" VALUES (%1$s, %2$L, ''new'', 7)',
    'UPDATE "Thread" SET gone = CASE WHEN gone IS NULL THEN current_date END WHERE "Id" = %2$L',
    'UPDATE "Thread" SET title = nullif(%4$s, 0), score = %4$s * 2 WHERE site = %1$s',
    'UPDATE "Thread" SET site = 1 - site WHERE (site, "Id") = (%1$s, %2$L)',
    'DELETE FROM "Thread" WHERE (site, "Id") = (%1$s, %2$L)',
    'UPDATE tag SET name = %3$s WHERE id = %4$s'])[1 + roll(14)], roll(2), test.id(roll(5)), roll(30), roll(3));

CREATE PROCEDURE play(foreign_key text, at_commit boolean) LANGUAGE plpgsql AS $$
DECLARE
    writes text;
    seen int := 0;
BEGIN
    CALL create_tables(foreign_key, at_commit);
    FOR round IN 1..test.short_or_long(25, 400) LOOP
        writes := any_write() || '; ' || any_write();
        BEGIN
            EXECUTE writes;
            IF foreign_key LIKE '%DEFERRED' THEN SET CONSTRAINTS "Link_site_threadId_fkey" IMMEDIATE; END IF;
        EXCEPTION WHEN unique_violation OR foreign_key_violation THEN NULL;
        END;
        COMMIT;
        PERFORM test.equal(count(*), 0, concat('wrong links after ', writes, ' with ', foreign_key))
        FROM "Link" l LEFT JOIN "Thread" t ON (t.site, t."Id") = (l.site, l."threadId") JOIN tag ON tag.id = tag_id
        WHERE ("isLive", l.title, l.score, tag_name) IS DISTINCT FROM
              (t.site IS NOT NULL AND gone IS NULL, CASE WHEN t.site IS NULL THEN 'none' ELSE t.title END, CASE WHEN t.score > 2 THEN t.score END, name);
        PERFORM test.equal(used, (SELECT count(*) FROM "Link" WHERE tag_id = tag.id AND "isLive"), writes) FROM tag;
        seen := seen + (SELECT sum(used) FROM tag);
    END LOOP;
    PERFORM test.holds(seen > 0, 'some links were counted');
    DROP TABLE "Link", "Thread", tag;
END $$;

SET client_min_messages = error;
SELECT setseed(0.25);
SELECT format('CALL play(%L, %L)', foreign_key, at_commit)
FROM unnest(ARRAY['ON DELETE CASCADE ON UPDATE CASCADE', 'DEFERRABLE INITIALLY DEFERRED', NULL]) AS foreign_key, unnest('{f,t}'::boolean[]) AS at_commit \gexec

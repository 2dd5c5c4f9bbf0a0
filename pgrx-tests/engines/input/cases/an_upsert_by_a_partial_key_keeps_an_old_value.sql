-- modules: none
-- The table cards has a partial unique index, and rows that violate value rules added later.
-- Upserts on that index send the old values again.
CREATE TYPE stage AS ENUM ('draft', 'open', 'closed');
CREATE TABLE cards (shop int, code text, stage stage DEFAULT 'open', deleted_at date, link text, email text, uses int DEFAULT 0);
CREATE UNIQUE INDEX ON cards (shop, lower(code)) WHERE deleted_at IS NULL AND stage <> 'closed';
INSERT INTO cards (shop, code, deleted_at, link, email)
VALUES (1, 'a', NULL, 'javascript:1', ' ada@example.org'), (2, 'a', '2020-01-01', 'javascript:1', NULL), (3, NULL, NULL, 'javascript:1', NULL);
SELECT community_core.create_value_rules('cards', '{"link": "link", "email": "email"}');
SELECT $$INSERT INTO cards (shop, code, stage, deleted_at, link, email) VALUES (%s, %L, %L, %L, %L, ' ada@example.org')
         ON CONFLICT (shop, lower(code)) WHERE deleted_at IS NULL AND stage <> 'closed'
         DO UPDATE SET stage = excluded.stage, link = excluded.link, email = excluded.email, uses = cards.uses + 1$$ AS upsert \gset

SELECT format(:'upsert', 1, 'a', stage, NULL, 'javascript:1') FROM unnest('{open,draft}'::text[]) stage \gexec
SELECT test.equal(string_agg(concat_ws('|', stage, link, email, uses), ', '), 'draft|javascript:1| ada@example.org|2') FROM cards WHERE shop = 1;

-- A changed value is new, and so is the value of a row that conflicts with none.
SELECT test.fails(format(:'upsert', shop, code, stage, deleted_at, link), '23514', 'link') FROM (VALUES
    (1, 'a', 'open', NULL, 'javascript:2'),
    (1, 'a', 'closed', NULL, 'javascript:1'),
    (1, 'a', 'open', '2020-01-01', 'javascript:1'),
    (2, 'a', 'open', NULL, 'javascript:1'),
    (3, NULL, 'open', NULL, 'javascript:1')
) AS attempt (shop, code, stage, deleted_at, link);

-- A writer that may not name the predicate's function still inserts clean values.
CREATE SCHEMA hidden;
CREATE FUNCTION hidden.is_used(int) RETURNS boolean IMMUTABLE RETURN $1 > 0;
CREATE UNIQUE INDEX ON cards (shop) WHERE hidden.is_used(uses);
GRANT SELECT, INSERT ON cards TO authenticated;
SET ROLE authenticated;
INSERT INTO cards (shop, code, email) VALUES (4, 'a', ' bo@example.org');
RESET ROLE;
SELECT test.equal(email, 'bo@example.org') FROM cards WHERE shop = 4;

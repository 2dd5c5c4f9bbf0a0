-- Random events in a community of about twelve people, most of them with one label. k is 3.
CALL define('{stage,industry}', k => 3);
-- The attacker also gets the rows that their margin of error would hide.
SELECT community_core.set_option('figures', 'min_coverage', '0'), community_core.set_option('figures', 'max_error', '1000000');
CREATE SEQUENCE ids;
CREATE FUNCTION somebody() RETURNS integer LANGUAGE sql AS $$
    SELECT id FROM scores ORDER BY id OFFSET floor(random() * (SELECT count(*) FROM scores)) LIMIT 1
$$;

-- Each person has three possible values, so values return.
CREATE PROCEDURE happen() LANGUAGE plpgsql AS $$
DECLARE
    one integer := somebody();
BEGIN
    PERFORM arrive(id, id % 30, CASE WHEN random() < 0.1 THEN 'idea' ELSE 'seed' END, CASE WHEN random() < 0.1 THEN 'health' ELSE 'fintech' END)
    FROM (SELECT nextval('ids')::integer AS id FROM generate_series(1, 12 - (SELECT count(*) FROM scores))) AS newcomer;
    UPDATE scores SET score = (score + 30 * (1 + floor(random() * 2))::integer) % 90 WHERE id = (SELECT somebody());
    CASE floor(random() * 30)
        WHEN 0 THEN UPDATE consents SET enabled = false WHERE user_id = one;
        WHEN 1 THEN DELETE FROM scores WHERE id = one;
        WHEN 2 THEN UPDATE scores SET stage = CASE stage WHEN 'idea' THEN 'seed' ELSE 'idea' END WHERE id = one;
        WHEN 3, 4 THEN UPDATE scores SET score = (score + 30) % 90 WHERE id % 2 = one % 2;
        ELSE NULL;
    END CASE;
END $$;

-- Picks the person who withdraws during the running refresh: often a member of a block that it renews.
CREATE FUNCTION racer() RETURNS integer LANGUAGE sql AS $$
    SELECT CASE WHEN random() < 0.4 THEN min(members[1])::integer END
    FROM figures_blocks JOIN figures_groups ON block = ANY (renewed) AND renewed_at = now()
$$;

-- The people and values behind each row of the view. A withdrawal hides one block, or all of its joint renewal. The row's
-- number of people tells which. The list is NULL if neither explains that number.
CREATE VIEW readable AS
WITH hit AS (SELECT block FROM figures_withdrawn JOIN figures_people USING (subject) WHERE block IS NOT NULL)
SELECT behind.* FROM figures LEFT JOIN LATERAL (
    SELECT array_agg(subject::text) AS people, array_agg(released::text) AS values
    FROM (VALUES (false), (true)) AS guess (is_wide), figures_blocks JOIN figures_people USING (block)
    WHERE (stage IS NULL OR stage = label[1]) AND (industry IS NULL OR industry = label[2]) AND block NOT IN (TABLE hit)
      AND NOT (is_wide AND block IN (SELECT unnest(renewed) FROM figures_groups JOIN figures_benchmark ON renewed_at = refreshed_at
                                     WHERE renewed && ARRAY(TABLE hit)))
    GROUP BY is_wide HAVING count(*) = contributors) AS behind ON true;
GRANT SELECT ON readable TO authenticated;

-- A mistaken import divides all or most scores by ten. A later day restores those that nobody has changed since.
CREATE TABLE imported (id integer, former numeric);
CREATE PROCEDURE import_or_undo() LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (TABLE imported) AND random() < 0.3 THEN
        INSERT INTO imported SELECT id, score FROM scores WHERE random() < (SELECT 0.6 + random());
        UPDATE scores SET score = div(score, 10) WHERE id IN (SELECT id FROM imported);
    ELSIF random() < 0.7 THEN
        UPDATE scores SET score = former FROM imported WHERE imported.id = scores.id AND score = div(former, 10);
        DELETE FROM imported;
    END IF;
END $$;

CREATE PROCEDURE require_no_undone_import() LANGUAGE plpgsql AS $$
BEGIN
    ASSERT NOT EXISTS (
        SELECT FROM figures_people JOIN figures_blocks USING (block),
            LATERAL (SELECT bucket = ANY (former) AND released_at > now() - interval '30 days' AS has_returned) AS one
        GROUP BY label
        HAVING count(*) FILTER (WHERE has_returned AND released > 0 AND bucket > 2 * released) >= 3
           AND sum(bucket - released) FILTER (WHERE has_returned) > sum(released) / 4), 'an undone import is published';
END $$;

-- modules: none
-- slow
\ir ../community.sql
SELECT setseed(0.5);
SELECT arrive(n, round(100 * random()::numeric, 1), CASE WHEN n > 3 THEN 'étage "' || n % 2 ELSE 'rare' END) FROM generate_series(1, 2503) AS n;

-- Compares the tables with the source, also through their indexes.
CREATE PROCEDURE build_and_compare() LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
    PERFORM community_core.refresh_benchmark('figures');
    PERFORM test.equal(count(*), 2503) FROM scores
    WHERE (SELECT (value, dimensions[1], rests_until) = (score, stage, '-infinity') FROM figures_people WHERE subject = id);
    PERFORM test.equal(count(*), 3) FROM figures_people WHERE block IS NULL AND released IS NULL;
    PERFORM test.equal(count(*), 500) FROM figures_blocks AS b
    WHERE label > '{}' AND released_at = now() AND total = (SELECT sum(score) FROM scores WHERE id = ANY (members))
      AND buckets = ARRAY(SELECT (SELECT released FROM figures_people WHERE (subject, block) = (member, b.block)) FROM unnest(members) AS member);
END $$;

BEGIN;
CALL build_and_compare();
ROLLBACK;

BEGIN;
ALTER TABLE figures_people ADD gone text, ADD note text DEFAULT 'ours', ADD added_at timestamptz DEFAULT now();
ALTER TABLE figures_people DROP gone;
CALL build_and_compare();
SELECT test.equal(count(*), 2503) FROM figures_people WHERE (note, added_at) = ('ours', now());
ROLLBACK;

BEGIN;
ALTER TABLE figures_blocks ADD number serial, ADD size integer GENERATED ALWAYS AS (cardinality(members)) STORED;
CREATE TABLE copies (block integer);
CREATE FUNCTION copy() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN INSERT INTO public.copies VALUES (NEW.block); RETURN NEW; END $$;
CREATE TRIGGER early BEFORE INSERT ON figures_blocks FOR EACH ROW EXECUTE FUNCTION copy();
CREATE TRIGGER late AFTER INSERT ON figures_blocks FOR EACH ROW EXECUTE FUNCTION copy();
CALL build_and_compare();
SELECT test.equal(ARRAY[count(DISTINCT number), sum(size), (SELECT count(*) FROM copies)], '{500,2500,1000}') FROM figures_blocks;
ROLLBACK;

SELECT test.fails(change || '; CALL build_and_compare()', state, pattern) FROM (VALUES
    ('ALTER TABLE figures_people ADD CHECK (subject <> 2000)', '23514', ''),
    ('CREATE UNIQUE INDEX ON figures_people (bucket)', '23505', ''),
    ('ALTER TABLE figures_people ALTER value TYPE numeric', '42804', '"value" .* must have type double precision')) AS cases (change, state, pattern);
CALL build_and_compare();

-- An owner without the right to insert is refused.
BEGIN;
CREATE ROLE builder;
SELECT format('ALTER DATABASE %I OWNER TO builder', current_database()) \gexec
SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('scores');
ALTER TABLE scores OWNER TO builder;
ALTER TABLE consents OWNER TO builder;
SET LOCAL ROLE builder;
CALL define();
REVOKE INSERT ON figures_blocks FROM builder;
SELECT test.fails('CALL build_and_compare()', '42501', 'figures_blocks');
GRANT INSERT ON figures_blocks TO builder;
CALL build_and_compare();
ROLLBACK;

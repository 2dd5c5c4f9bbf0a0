-- Limits how often a statement and its commit call counted(), which a view uses as a filter.
CREATE SEQUENCE reads;
CREATE FUNCTION counted(id integer) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN nextval('public.reads') > 0; END $$;
CREATE PROCEDURE reads_at_most(most bigint, statement text) LANGUAGE plpgsql AS $$
DECLARE
    before bigint := nextval('reads');
BEGIN
    EXECUTE statement;
    COMMIT;
    PERFORM test.holds(currval('reads') - before BETWEEN 1 AND most, format('%s read %s rows', statement, currval('reads') - before));
END $$;

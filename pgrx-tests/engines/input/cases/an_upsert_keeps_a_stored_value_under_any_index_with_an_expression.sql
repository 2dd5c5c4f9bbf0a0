-- modules: none
-- Each table has a phone number that is older than its rule, and a client saves that row again.
CREATE FUNCTION folded(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN lower($1); END';
CREATE FUNCTION canonical(text) RETURNS text IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN folded($1); END';
CREATE FUNCTION saved_again(email_type text, expression text, options text, address text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    saved text;
BEGIN
    EXECUTE format('CREATE TABLE contacts (org int, email %s, phone text)', email_type);
    EXECUTE format('CREATE UNIQUE INDEX ON contacts (org, %s) %s', expression, options);
    INSERT INTO contacts VALUES (1, address, '4155552671');
    PERFORM community_core.create_value_rules('contacts', '{"phone": "phone"}');
    EXECUTE format('INSERT INTO contacts TABLE contacts ON CONFLICT (org, %s) DO UPDATE SET phone = excluded.phone RETURNING phone', expression) INTO saved;
    DROP TABLE contacts;
    RETURN saved;
END $$;

-- The column folds case differently from the database, whichever collation that has.
SELECT test.equal(saved_again(format('text COLLATE %I', collname), 'lower(email)', '', 'ÉI@x'), '4155552671', collname::text)
FROM pg_collation WHERE collname IN ('C', 'C.utf8', 'tr-x-icu');
SELECT test.equal(saved_again('text', 'lower(email) COLLATE "C"', '', 'Ada@x'), '4155552671', 'a collation of the index');
SELECT test.equal(saved_again('text', 'nullif(email, '''')', 'NULLS NOT DISTINCT', ''), '4155552671', 'a NULL expression');
SELECT test.equal(saved_again('text', 'canonical(email)', '', 'Ada@x'), '4155552671', 'a function that needs the search path');

-- Returns those of the space-separated words that the default log contains.
CREATE FUNCTION test.logged(words text) RETURNS text LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    RETURN array_to_string(ARRAY(
        SELECT word FROM string_to_table(words, ' ') WITH ORDINALITY AS w (word, place)
        WHERE EXISTS (SELECT FROM public_audit.audit_log entry WHERE strpos(entry::text, word) > 0) ORDER BY place), ' ');
END
$$;

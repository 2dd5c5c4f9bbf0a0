-- Table: community_posts
-- Table: community_resources
-- A large table keeps its index of words under another name, until catch_up() has filled search_words. The upgrade itself
-- fills it for a table of up to 256 kB.
DO $$
DECLARE
    renaming text;
BEGIN
    FOR renaming IN
        SELECT format('ALTER INDEX %I RENAME TO %I', known.name, known.former_name)
        FROM (VALUES ('community_posts_content_idx', 'former_post_words_idx'),
                     ('community_resources_search_idx', 'former_resource_words_idx')) AS known (name, former_name)
        JOIN pg_index i ON i.indexrelid = to_regclass(known.name)
        WHERE pg_get_indexdef(i.indexrelid) LIKE '%search_vector(%' AND pg_table_size(i.indrelid) > 256 * 1024
    LOOP
        EXECUTE renaming;
    END LOOP;
END
$$;

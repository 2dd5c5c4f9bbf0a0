-- Drops the former search index of posts.
-- Table: former_post_words_idx
DROP INDEX IF EXISTS @schema@.former_post_words_idx

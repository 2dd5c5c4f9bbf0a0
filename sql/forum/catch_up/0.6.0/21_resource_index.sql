-- Drops the former search index of resources.
-- Table: former_resource_words_idx
DROP INDEX IF EXISTS @schema@.former_resource_words_idx

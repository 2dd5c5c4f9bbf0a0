-- Stores the search words of resources.
-- Table: former_resource_words_idx
SELECT @private@.fill_words('resource', $1::uuid, 200)::text

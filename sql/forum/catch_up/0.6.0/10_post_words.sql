-- Stores the search words of posts.
-- Table: former_post_words_idx
SELECT @private@.fill_words('post', $1::uuid, 200)::text

-- Tags go on counting the posts that are hidden now, until maintain() has called recount_tags.
-- Table: post_tags
CREATE TABLE IF NOT EXISTS @private@.tag_recount (
    next_post_id uuid NOT NULL,
    CONSTRAINT tag_recount_pkey PRIMARY KEY (next_post_id)
);
ALTER TABLE @private@.tag_recount ENABLE ROW LEVEL SECURITY;
INSERT INTO @private@.tag_recount SELECT '00000000-0000-0000-0000-000000000000' WHERE EXISTS (SELECT FROM post_tags);

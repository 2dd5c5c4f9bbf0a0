-- Search compares folded words. 27_search.sql fills the empty table again.
-- Table: search_words
TRUNCATE @private@.search_words;

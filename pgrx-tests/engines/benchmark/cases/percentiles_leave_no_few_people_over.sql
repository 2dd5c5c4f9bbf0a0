-- modules: none
-- k_anonymous_percentile is called with k = 5 on the values of 7 people, and then of 20.
SELECT test.equal(community_core.k_anonymous_percentile(test.id(n), n * n, 0.5, 5), NULL) FROM generate_series(1, 7) AS n;
SELECT test.equal(community_core.k_anonymous_percentile(test.id(n), n, 0.5, 5), 10.5, 'median of 1 to 20'),
       test.equal(community_core.k_anonymous_percentile(test.id(n), n, 0.75, 5), 16, 'clear of the median''s window')
FROM generate_series(1, 20) AS n;

-- modules: none
SELECT test.equal(community_core.k_anonymous_percentile(test.id(n), n * n, 0.5, 5), NULL) FROM generate_series(1, 7) AS n;
SELECT test.equal(community_core.k_anonymous_percentile(test.id(n), n, 0.5, 5), 10.5),
       test.equal(community_core.k_anonymous_percentile(test.id(n), n, 0.75, 5), 16, 'clear of the median''s window')
FROM generate_series(1, 20) AS n;

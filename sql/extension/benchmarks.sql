-- The k-anonymous aggregates, and the comments on the functions of the benchmark engine.

CREATE AGGREGATE k_anonymous_count(subject uuid, k integer) (
    SFUNC = k_anonymous_count_step, STYPE = internal, FINALFUNC = k_anonymous_count_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_count(uuid, integer) IS
'Number of different people. subject: the person; k: the fewest people, at least community_core.min_k. NULL below k people. Ignores rows without a subject. Immutable, parallel safe. Errors: 22004 k is NULL, 22023 k below community_core.min_k. Example: SELECT stage, community_core.k_anonymous_count(id, 5) FROM profiles GROUP BY stage';
CREATE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer) (
    SFUNC = k_anonymous_avg_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer) IS
'Average of one value per person, the largest. subject: the person; value: any number; k: the fewest people, at least community_core.min_k. NULL below k people with a value. Immutable, parallel safe. Errors: 22004 k is NULL, 22023 k below community_core.min_k. Example: SELECT community_core.k_anonymous_avg(user_id, score, 5) FROM scores';
CREATE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_avg_latest_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer, timestamptz) IS
'Average of one value per person, the latest by observed_at. Otherwise as k_anonymous_avg(subject, value, k). Example: SELECT community_core.k_anonymous_avg(user_id, score, 5, created_at) FROM scores';
CREATE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer) (
    SFUNC = k_anonymous_percentile_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
'Mean of the k values around a percentile, of one value per person, the largest. subject: the person; value: any number; fraction: 0 to 1, the same in every row, 0.5 is the median; k: the fewest people, at least community_core.min_k. NULL below k people with a value, or beyond the percentile. The median is the average if fewer than k people lie outside its window. Other windows move outward until they are clear of it, and are NULL without room for that. Immutable, parallel safe. Errors: 22004 fraction or k is NULL, 22023 wrong fraction or k. Example: SELECT community_core.k_anonymous_percentile(user_id, score, 0.5, 5) FROM scores';
CREATE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_percentile_latest_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);
COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer, timestamptz) IS
'Percentile of the latest value per person by observed_at. Otherwise as k_anonymous_percentile(subject, value, fraction, k). Example: SELECT community_core.k_anonymous_percentile(user_id, score, 0.5, 5, created_at) FROM scores';
COMMENT ON FUNCTION k_anonymous_count_step(internal, uuid, integer) IS
'Of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_step(internal, uuid, numeric, integer) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_avg_latest_step(internal, uuid, numeric, integer, timestamptz) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_step(internal, uuid, numeric, double precision, integer) IS
'Of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_percentile_latest_step(internal, uuid, numeric, double precision, integer, timestamptz) IS
'Of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_count_result(internal) IS
'Of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_result(internal) IS
'Of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_result(internal) IS
'Of the aggregate k_anonymous_percentile.';

COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
'Creates a benchmark, or repairs or changes the one of that name. With other dimensions, another rounding or category, or a larger k, its published people rest for 30 days. name: name or schema.name, at most 40 bytes; source: a SELECT of subject (a uuid, an integer or a text), value (a number), observed_at timestamptz and a column per dimension, of which the latest value per subject counts; dimensions: up to 4 columns; consent_category: in the consent table; k: the fewest people of a figure, at least community_core.min_k; consent: a table with user_id, category text, enabled boolean; watch: {"table": "column with the person''s id"} for the tables of the source; minimum, maximum: range of the value, figures are rounded to 1 % of it; band: contributors are rounded down to a multiple of it, by default of k. Volatile. Errors: 22004, 22023, 42501 not the owner, 42703, 42804, 42P01, 42710 and 42P07 the name is taken, 2BP01 other dimensions while a view reads it. Example: SELECT community_core.create_benchmark(''founders.irs'', ''SELECT user_id AS subject, score AS value, created_at AS observed_at, stage FROM founders.scores'', dimensions => ''{stage}'', watch => ''{"founders.scores": "user_id"}'', minimum => 0, maximum => 100)';
COMMENT ON FUNCTION drop_benchmark(text) IS
'Drops a benchmark with its triggers, views and tables. name: name or schema.name. Forgets who was published in the last 30 days. Volatile. Errors: 42P01 no such benchmark, 42501 not its owner, 2BP01 a view reads it. Example: SELECT community_core.drop_benchmark(''founders.irs'')';
COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
'Brings a benchmark up to date with the changes since the last refresh. name: name or schema.name; full: read the whole source again. Returns false, with a notice, while another session refreshes it, and with a warning if its source is gone. Volatile. Errors: 42P01 no such benchmark, 42501 not its owner. Example: SELECT community_core.refresh_benchmark(''founders.irs'')';
COMMENT ON FUNCTION benchmark(text) IS
'Returns the published groups of a benchmark. name: name or schema.name. dimensions: values of the group, none for everybody; contributors: rounded down; average, median, p25, p75, p90: rounded, a quantile is NULL if fewer than k people lie beyond it; released_at: the day (UTC) on which the oldest values in the figure were current. The block of a person who withdraws is hidden in the same transaction. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT * FROM community_core.benchmark(''founders.irs'')';
COMMENT ON FUNCTION benchmarks() IS
'Returns the benchmarks whose view the caller may SELECT: name, k, consent_category, dimensions, refreshed_at. Stable. Example: SELECT name, refreshed_at FROM community_core.benchmarks()';
COMMENT ON FUNCTION benchmark_coverage(text) IS
'Returns for each group of a benchmark why it is not published. name: name or schema.name. reason: NULL if it is published, else too few people, or people rest; back_on: the day from which on enough have rested; people, published: consenting people and those in the figures, for the owner only. Others get no row instead of too few people. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT dimensions, reason FROM community_core.benchmark_coverage(''founders.irs'')';
COMMENT ON FUNCTION benchmark_position(text) IS
'Returns the place of the caller (claim sub of the request) in each published group that the caller belongs to, those with the most dimensions first: top quarter, upper half, lower half or bottom quarter. name: name or schema.name. No row for a caller without consent or value. Stable. Errors: 42P01 no such benchmark, 42501 without SELECT on its view. Example: SELECT position FROM community_core.benchmark_position(''founders.irs'')';
COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
'Compares the published figures of each group with the true ones, for the owner only. name: name or schema.name; full: read the whole source, or else use the rounded values of the last refresh. people: those with consent and a value; covered: their share in the figure; published_average, published_median: NULL for a hidden group; true_average, true_median; is_far: the averages differ by more than 5 rounding steps, or 15 % without a range, and twice that below 100 people. Stable. Errors: 42P01 no such benchmark, 42501 not its owner. Example: SELECT * FROM community_core.benchmark_accuracy(''founders.irs'') WHERE is_far';
COMMENT ON FUNCTION benchmark_changed() IS
'Trigger of create_benchmark. Errors: 39P01 invalid arguments.';

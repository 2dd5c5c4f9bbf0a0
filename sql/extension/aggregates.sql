-- The k-anonymous aggregates.

CREATE AGGREGATE k_anonymous_count(subject uuid, k integer) (
    SFUNC = k_anonymous_count_step, STYPE = internal, FINALFUNC = k_anonymous_count_result, PARALLEL = SAFE);

COMMENT ON AGGREGATE k_anonymous_count(uuid, integer) IS
$$Counts distinct people, and returns NULL for fewer than k people.

Arguments:
- subject: The person's id. Rows without a subject are ignored.
- k: The minimum group size, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, community_core.k_anonymous_count(user_id, 5) FROM scores GROUP BY stage ORDER BY stage;
$$;

CREATE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer) (
    SFUNC = k_anonymous_avg_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);

COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer) IS
$$Averages the largest value of each person, and returns NULL for fewer than k people with a value.

Arguments:
- subject: The person's id.
- value: Any number.
- k: The minimum group size, at least `community_core.min_k`.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT stage, round(community_core.k_anonymous_avg(user_id, score, 5), 1) FROM scores GROUP BY stage ORDER BY stage;
$$;

CREATE AGGREGATE k_anonymous_avg(subject uuid, value numeric, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_avg_latest_step, STYPE = internal, FINALFUNC = k_anonymous_avg_result, PARALLEL = SAFE);

COMMENT ON AGGREGATE k_anonymous_avg(uuid, numeric, integer, timestamptz) IS
$$Averages the latest value of each person, and returns NULL for fewer than k people with a value.

Arguments:
- subject: The person's id.
- value: Any number.
- k: The minimum group size, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `k` is NULL.
- 22023: `k` is below `community_core.min_k`.

Example:
SELECT round(community_core.k_anonymous_avg(user_id, score, 5, created_at), 1) FROM scores;
$$;

CREATE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer) (
    SFUNC = k_anonymous_percentile_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);

COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer) IS
$$Returns the mean of the k values around a percentile, from the largest value of each person.

The median is NULL if fewer than k people are outside its window. Other windows move outward until they no longer overlap the
median's. A value that k people share, such as 0, is the result if it fills most of the window. If it fills less, the result is NULL
unless the window's values are within a factor of two. It is also NULL if one of them is over 20 times as large as each other.

Arguments:
- subject: The person's id.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The minimum group size, at least `community_core.min_k`.

Returns: NULL if fewer than k people have a value or are beyond the percentile, or if the window has no room to move.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5), 1) FROM scores;
$$;

CREATE AGGREGATE k_anonymous_percentile(subject uuid, value numeric, fraction double precision, k integer, observed_at timestamptz) (
    SFUNC = k_anonymous_percentile_latest_step, STYPE = internal, FINALFUNC = k_anonymous_percentile_result, PARALLEL = SAFE);

COMMENT ON AGGREGATE k_anonymous_percentile(uuid, numeric, double precision, integer, timestamptz) IS
$$Returns the same percentile from the latest value of each person.

Arguments:
- subject: The person's id.
- value: Any number.
- fraction: From 0 to 1, and the same in every row. The median is 0.5.
- k: The minimum group size, at least `community_core.min_k`.
- observed_at: The time of the value.

Errors:
- 22004: `fraction` or `k` is NULL.
- 22023: `fraction` or `k` is invalid.

Example:
SELECT round(community_core.k_anonymous_percentile(user_id, score, 0.5, 5, created_at), 1) FROM scores;
$$;

COMMENT ON FUNCTION k_anonymous_count_step(internal, uuid, integer) IS
'Internal. A step of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_step(internal, uuid, numeric, integer) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_avg_latest_step(internal, uuid, numeric, integer, timestamptz) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_step(internal, uuid, numeric, double precision, integer) IS
'Internal. A step of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_percentile_latest_step(internal, uuid, numeric, double precision, integer, timestamptz) IS
'Internal. A step of the aggregate k_anonymous_percentile.';
COMMENT ON FUNCTION k_anonymous_count_result(internal) IS
'Internal. A step of the aggregate k_anonymous_count.';
COMMENT ON FUNCTION k_anonymous_avg_result(internal) IS
'Internal. A step of the aggregate k_anonymous_avg.';
COMMENT ON FUNCTION k_anonymous_percentile_result(internal) IS
'Internal. A step of the aggregate k_anonymous_percentile.';

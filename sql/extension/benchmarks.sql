-- The comments of the benchmark engine.

COMMENT ON FUNCTION create_benchmark(text, text, text[], text, integer, regclass, jsonb, double precision, double precision, integer) IS
$$Creates a benchmark, or repairs or changes the one of that name.

With other dimensions, another rounding or category, or a larger k, its published people rest for 30 days. So they do
if the source gains or loses the column `series`. The call warns if another benchmark publishes the same column.

A series that stays readable for more than 30 days can reveal the answers of people who leave. Publish each closed round
of a survey once, as the guide "Surveys" shows.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the consent table. Without a schema, the call refuses to replace a benchmark of another schema's tables, so
  each tenant needs its own side schema.
- source: A SELECT that returns `subject` (a uuid, an integer or a text), `value` (a number), `observed_at timestamptz`
  and a column for each dimension. The latest value of each subject counts. With a column `series`, such as a question,
  each series has values and figures of its own, and rows without a series do not count.
- dimensions: Up to 4 columns of the source to group by.
- consent_category: The category in the consent table or view.
- k: The fewest people in a figure, at least `community_core.min_k`.
- consent: A table or view with `user_id`, `category text` and `enabled boolean`. A person consents who has a true
  `enabled` in the category, and no false one. Create a view `WITH (security_invoker)`, as the owner of its tables. NULL
  means `consent_preferences` in the benchmark's schema.
- watch: The tables of the source and of a consent view, as `{"table": "column with the person's id"}`. Without it, every refresh reads the
  whole source, and only a withdrawn consent takes effect before the next refresh. A change in a table that it leaves
  out takes effect at the first refresh of the next day.
- minimum, maximum: The range of the value. Figures are rounded to 1 % of it, and values outside it do not count.
- band: The number of contributors is rounded down to a multiple of it. NULL means k.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid. Or the consent view reads no watched table, or is open to app roles without
  `security_invoker`.
- 2BP01: The dimensions change while a view reads the benchmark.
- 42501: The caller does not own the tables, or they and the consent view have different owners.
- 42601: The source is no query.
- 42703: A column does not exist.
- 42804: A column has the wrong type.
- 42P01: A table does not exist.
- 42710, 42P07: The name is taken.

Example:
SELECT community_core.create_benchmark('public.overall',
    'SELECT user_id AS subject, score AS value, created_at AS observed_at FROM scores',
    watch => '{"scores": "user_id"}', minimum => 0, maximum => 100);
SELECT community_core.refresh_benchmark('public.overall');
SELECT contributors, average FROM community_core.benchmark('public.overall');
$$;

COMMENT ON FUNCTION drop_benchmark(text) IS
$$Drops a benchmark with its triggers, views and tables.

The record of the people who were published in the last 30 days is dropped too.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Errors:
- 2BP01: A view reads the benchmark.
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT community_core.drop_benchmark('public.by_stage');
SELECT count(*) FROM community_core.benchmarks();
$$;

COMMENT ON FUNCTION refresh_benchmark(text, boolean) IS
$$Brings a benchmark up to date with the changes since the last refresh.

It says how many people the source has in several groups or with several equally late rows, if there are any.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source again. The first refresh of each day (UTC) does so by itself if the source reads the clock,
  a function that is not immutable, or a table that `watch` leaves out, or if the consent is a view. With such a source, so does a refresh that meets a
  new series, or twice the people.

Returns: False, with a notice, while another session refreshes the benchmark. False, with a warning, if its source is
gone.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT community_core.refresh_benchmark('public.by_stage');
$$;

COMMENT ON FUNCTION rest_benchmarks() IS
'Internal. After lost commits, retires all blocks of the caller''s benchmarks and forms none for 30 days. Returns the number of benchmarks.';

COMMENT ON FUNCTION benchmark(text) IS
$$Returns the published groups of a benchmark.

The block of a person who withdraws is hidden in the same transaction.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` holds the series and the values of the group, and has no values for everybody. `contributors` is
rounded down, and the figures are rounded. A quantile is NULL if fewer than k people lie beyond it, and the median if
fewer than k lie outside its window. `released_at` is the day (UTC) on which the oldest values in the figure were
current.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, contributors, average, median FROM community_core.benchmark('public.by_stage') ORDER BY dimensions;
$$;

COMMENT ON FUNCTION benchmarks() IS
$$Lists the benchmarks whose view the caller may read.

Errors: None.

Example:
SELECT name, k, consent_category, dimensions FROM community_core.benchmarks();
$$;

COMMENT ON FUNCTION benchmark_coverage(text) IS
$$Returns the reason why each group of a benchmark is not published.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `reason` is NULL for a published group. With `people rest`, `back_on` is the day by which enough people have
rested. Only the owner sees `people` (who consent), `published` (who are in the figures), and the groups with another
reason: `too few people`, `too few people for a total`, `equal values`, `a value dominates`, `people are in wider groups`,
`waiting for the monthly deal`, `below min_coverage`, or `this transaction has withdrawn a member`.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, reason, people FROM community_core.benchmark_coverage('public.by_stage') ORDER BY dimensions;
$$;

COMMENT ON FUNCTION benchmark_shares(text) IS
$$Returns the share of each published group's people that is in its figure.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `share` is rounded down to tenths, and counts the group's people at the last refresh. A share that changes can
tell that somebody has taken part.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, share FROM community_core.benchmark_shares('public.by_stage') ORDER BY dimensions;
$$;

COMMENT ON FUNCTION benchmark_position(text) IS
$$Returns the caller's place in each published group that the caller belongs to.

The caller is the claim `sub` of the request. A caller without consent or value gets no row.

Any role can set that claim, and so ask about any person. Grant EXECUTE only to a role whose claims your server sets.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: Top quarter, upper half, lower half or bottom quarter. Without a median, the average divides the halves. The
groups with the most dimensions come first.

Errors:
- 42501: The caller lacks EXECUTE, or SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SET request.jwt.claims = '{"sub": "00000000-0000-4000-8000-000000000039"}';
SELECT * FROM community_core.benchmark_position('public.by_stage');
$$;

COMMENT ON FUNCTION benchmark_accuracy(text, boolean) IS
$$Compares the published figures of each group with the true ones, for the benchmark's owner.

Arguments:
- name: The benchmark, as `name` or `schema.name`.
- full: Reads the whole source. False uses the rounded values of the last refresh, which is much faster.

Returns: `people` consent and have a value, and the share `covered` of them is in the figure. The published figures of a
hidden group are NULL. `is_far` marks averages that differ by more than 5 rounding steps, or 15 % without a range; below
100 people, by twice that. Without a range, it ignores one or two values that would dominate any block.

Errors:
- 42501: The caller does not own the benchmark.
- 42P01: The benchmark does not exist, or the bare name finds another tenant's in the side schema.

Example:
SELECT dimensions, people, published_average, is_far FROM community_core.benchmark_accuracy('public.by_stage') ORDER BY dimensions;
$$;

COMMENT ON FUNCTION benchmark_changed() IS
'Trigger of create_benchmark. Errors: 39P01 invalid arguments.';

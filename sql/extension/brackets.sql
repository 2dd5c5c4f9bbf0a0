-- The reference texts of the functions that publish brackets.

COMMENT ON FUNCTION benchmark_brackets(text, regclass, text, text, text, text[], integer, double precision, double precision, boolean, numeric[], text) IS
$$Creates and refreshes a benchmark whose statistics depend only on the bracket of each value, such as 44,669 to 56,234.

It is `benchmark_table` with the option `brackets`, which is set before anything is published. The view follows each write at once, and has
`average`, `median`, and from 4 times k people `p25` and `p75`. A statistic is NULL if the brackets leave it uncertain by more than a quarter.
The benchmark is not anonymous: a reader can learn a person's bracket, and with the default edges of a fractional type, whether the value is zero.

A repeated call changes the benchmark. It may extend or merge the brackets, but not split one. If the benchmark has
published blocks, their members are excluded for 30 days.

Arguments:
- name, target, value, consent, dimensions, k, dry_run: As in `benchmark_table`.
- subject: The column with the id of a person or a company. In a table, it needs a unique index, together with the period if there is one.
- minimum, maximum: The ends of a scale, such as 0 and 100. Values outside this range are excluded, and hide a group if over an
  eighth of its people have one. Omit both for amounts, and for rates that are mostly near zero.
- edges: 3 to 21 ascending numbers from -1e30 to 1e30. A bracket includes its lower edge, and the last one also its upper edge. Each bracket of
  an integer value must contain three integers. NULL keeps the edges of an existing benchmark. A new one gets the ninths of its range, which must
  span at least 30, or else brackets that grow by about a quarter each.
- period: A column such as a month, if the target has one row for each subject and period. The view then has this column, and a row for each
  period and group. A row without a true consent removes its subject from all periods. Such a benchmark cannot return to blocks.

Returns: The number of people in each `state`, as in `benchmark_table`. With a period, each row of the target counts.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, as in `benchmark_table`. Or the edges split a published bracket, or are too narrow for integers. Or
  the subject and the period have no unique index.
- 2BP01: The dimensions change while a view reads the benchmark.
- 40001: Under REPEATABLE READ, people or consents have changed since the snapshot.
- 42501: The caller does not own the target, or the view reads a relation of another owner.
- 42703: A column does not exist.
- 42804: The subject, the value or the consent has the wrong type.
- 42710: Another benchmark or bracket view publishes the same column.
- 42710, 42P07: The name, or that of one of the benchmark's relations, is in use.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 30) AS n;
SELECT * FROM community_core.benchmark_brackets('pay', 'staff', 'id', 'salary', 'shares');
SELECT contributors, average, p25, median, p75 FROM pay;
$$;

COMMENT ON FUNCTION benchmark_histogram(text) IS
$$Returns the bars of a histogram for each published group of a benchmark with brackets.

Brackets are merged upwards until each bar has k people, and a remainder joins the last bar.

Arguments:
- name: The benchmark, as `name` or `schema.name`.

Returns: `dimensions` is as in `benchmark`. A group's bars are in ascending order, and each includes its `lower_bound`. The first
lower bound and the last `upper_bound` are NULL. `contributors` is rounded down, so the bars can add up to fewer people than the group has.

Errors:
- 42501: The caller lacks SELECT on the benchmark's view.
- 42P01: The benchmark does not exist, or the unqualified name refers to another tenant's benchmark in the side schema.
- 55000: The benchmark publishes blocks, of which two bars could differ by one person. Or the source query fails.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, true FROM generate_series(1, 30) AS n;
SELECT * FROM community_core.benchmark_brackets('pay', 'staff', 'id', 'salary', 'shares');
SELECT lower_bound, upper_bound, contributors FROM community_core.benchmark_histogram('pay');
$$;

COMMENT ON FUNCTION bracket_statistics(double precision[], integer[], bigint[]) IS
'Internal. Returns the average and the median for a bracket view, from the ends of its brackets, the numbers of the occupied ones, and their people.';

COMMENT ON FUNCTION create_bracket_view(text, regclass, text, text, text, numeric[], text[], integer) IS
$$Creates a view of group statistics for a small site, which depend only on the bracket of each person's value.

The view is not anonymous: a reader who compares its rows, or reads it repeatedly, can learn a person's bracket. It has the
dimensions, `contributors`, `average` and `median`, follows each write at once, and belongs to the table's owner. Readers
need only SELECT on it, and see the groups of all tenants, whatever the table's policies. A statistic is NULL if the brackets
leave it uncertain by more than a quarter, and a group with neither statistic is hidden. For quartiles, a histogram or faster reads, use `benchmark_brackets`.

A repeated call replaces the view and keeps its grants. DROP VIEW removes it, and must precede a change of the dimensions or of
the types of the columns that it reads. The call may extend or merge the brackets, but not split one.

A migration that replaces the table, or a column that the view reads, must repeat the call in the same transaction. `status()`
reports a view that CASCADE has dropped.

Arguments:
- name: `name` or `schema.name`, of at most 40 bytes. The schema defaults to `community_core.side_schema`, or else to
  that of the table.
- target: The table, which the caller must own.
- subject: The column with the person's id: a uuid, an integer or a string. It needs a unique index of its own.
- value: A stored column of an integer, float or numeric type, by its name or as SQL spells it. For an expression, add a
  stored generated column.
- consent: A boolean column or a leakproof condition, such as `agreed_at IS NOT NULL`. NULL means no.
- edges: 3 to 21 ascending numbers from -1e30 to 1e30. A bracket includes its lower edge, and the last one also its upper edge. A
  value beyond the edges makes its groups' averages NULL. Each bracket of an integer column must contain three integers.
  NULL means brackets that grow by a quarter each, and so reveal a value within about 12 %.
- dimensions: Up to 4 stored columns to group by, other than the value. None may be named `contributors`, `average` or
  `median`. NULL marks a total, so people with NULL in a dimension count only in wider groups.
- k: The minimum group size, at least `community_core.min_k`. `contributors` is rounded down to a multiple of it.

Returns: The number of people in each `state` that occurs: `included`, `beyond the edges`, `no consent`, `no value` or
`not eligible`. The statistics contain the first two.

Errors:
- 22004: A required argument is NULL.
- 22023: An argument is invalid, the subject has no unique index, the consent is not leakproof, or it or a dimension reads a
  virtual column. Or the edges split a published bracket, or the table forces row-level security that can hide rows from its owner.
- 42501: The caller does not own the table, or the view has another owner.
- 42703: A column does not exist, or the value is an expression.
- 42804: The subject, the value or the consent has the wrong type, or the value is a virtual column.
- 42809: The target is not a table.
- 42710: Another bracket view or a benchmark publishes the same column.
- 42710, 42P07: The name belongs to another tenant's view, or to a relation that is not a bracket view.
- 42P16: The dimensions differ from those of the existing view.
- 55000: A benchmark has published the column in the last 30 days.

Example:
CREATE TABLE staff (id bigint PRIMARY KEY, salary integer, shares boolean);
INSERT INTO staff SELECT n, 40000 + 1000 * n, n > 2 FROM generate_series(1, 20) AS n;
SELECT * FROM community_core.create_bracket_view('pay', 'staff', 'id', 'salary', 'shares');
SELECT * FROM pay;
$$;

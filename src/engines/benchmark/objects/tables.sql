-- The tables of a benchmark. For a benchmark "pay", the placeholders become pay_benchmark,
-- pay_people and so on, and the type of person ids. The heading of ../mod.rs defines the terms. An
-- assignment to new blocks fails if the blocks would reveal their members' values.

CREATE TABLE <benchmark> (
    one boolean PRIMARY KEY DEFAULT true CHECK (one),
    dimensions text[] NOT NULL,
    category text NOT NULL,
    k integer NOT NULL,
    band integer NOT NULL,
    step float8,
    is_watched boolean NOT NULL,
    salt uuid NOT NULL DEFAULT gen_random_uuid(),
    refreshed_at timestamptz,
    -- The monthly regrouping is due this long after refreshed_at. If NULL, the next refresh
    -- regroups and reads the whole source.
    deal_in interval,
    ambiguous_people bigint NOT NULL DEFAULT 0,
    -- Counts the people whose latest value the last refresh could not use. See exclusions.rs.
    exclusions jsonb);
COMMENT ON TABLE <benchmark> IS
    'Benchmark: its definition. Values are rounded to multiples of step, or to two digits if it is NULL. A refresh locks the row.';

CREATE TABLE <people> (
    subject <id> PRIMARY KEY,
    dimensions text[] COLLATE "C" NOT NULL,
    value float8,
    bucket float8,
    block integer,
    released float8,
    former float8[],
    -- The end of the 30-day cooldown that began when the person's last block was suppressed.
    rests_until timestamptz NOT NULL DEFAULT '-infinity',
    -- The person's bucket at the last assignment, if that failed.
    tried float8,
    -- The source has the person in several groups, or in several rows with the latest time.
    is_ambiguous boolean);
CREATE INDEX ON <people> (rests_until) WHERE block IS NULL;
CREATE INDEX ON <people> (block) WHERE bucket <> released;
CREATE INDEX ON <people> (dimensions) WHERE bucket <> released;
COMMENT ON TABLE <people> IS
    'Benchmark: each consenting person with the value at the last refresh, which is rounded in bucket. released is the bucket that the block publishes, former are those that it published before.';

CREATE TABLE <blocks> (
    block integer PRIMARY KEY,
    label text[] COLLATE "C" NOT NULL,
    members <id>[] NOT NULL,
    buckets float8[] NOT NULL,
    total numeric NOT NULL,
    released_at timestamptz NOT NULL);
CREATE INDEX ON <blocks> (label, released_at);
COMMENT ON TABLE <blocks> IS
    'Benchmark: the published blocks. All members have the dimensions of the label, where NULL is any value.';

CREATE TABLE <groups> (
    dimensions text[] COLLATE "C" PRIMARY KEY,
    people bigint NOT NULL DEFAULT 0,
    buckets float8[] NOT NULL DEFAULT '{}',
    counts bigint[] NOT NULL DEFAULT '{}',
    total numeric NOT NULL DEFAULT 0,
    released_at timestamptz,
    -- A day after this time, a refresh checks the label's older blocks for changed values again.
    reviewed_at timestamptz,
    -- When the label's blocks last published new values jointly, and their numbers, each repeated
    -- once per changed member.
    renewed_at timestamptz,
    renewed integer[],
    -- How many dimensions the labels of this row's people should specify, according to the last
    -- monthly regrouping.
    depth integer,
    -- The label's last assignment failed, and no older block was suppressed yet to supply more
    -- people.
    has_failed_deal boolean,
    -- The histogram of abs(bucket - released) over the changed members of the label's blocks.
    drifts float8[],
    drift_counts bigint[],
    -- With the option brackets, there are no blocks. These count the people by the lower edge of
    -- their bracket, which is also their bucket in the table of people.
    brackets float8[],
    bracket_counts bigint[]);
COMMENT ON TABLE <groups> IS
    'Benchmark: for each combination of dimensions its people, and the histogram and the sum of the blocks with this label.';

CREATE TABLE <memory> (
    person uuid PRIMARY KEY,
    rests_until timestamptz NOT NULL);
COMMENT ON TABLE <memory> IS 'Benchmark: salted hashes of people who left a block in the last 30 days and are gone.';

-- The queue has no unique key, so that two writers who insert the same person never wait.
CREATE TABLE <queue> (subject <id>);
ALTER TABLE <queue> REPLICA IDENTITY FULL;
COMMENT ON TABLE <queue> IS 'Benchmark: people whom the next refresh looks up again. NULL is everybody.';

-- seen is the time of the last refresh that the withdrawing transaction saw.
CREATE TABLE <withdrawn> (subject <id>, kept float8[] NOT NULL DEFAULT '{}', seen timestamptz);
ALTER TABLE <withdrawn> REPLICA IDENTITY FULL;
COMMENT ON TABLE <withdrawn> IS
    'Benchmark: people whose blocks are hidden until the next refresh, unless the block publishes a value in kept. NULL is everybody.';

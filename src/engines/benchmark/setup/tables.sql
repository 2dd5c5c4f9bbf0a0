-- The tables of a benchmark, beside its view. Each <name> stands for the table of that name, and <id> for the type of ids.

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
    -- The monthly deal is due this long after refreshed_at. NULL makes the next refresh one that reads the whole source.
    deal_in interval,
    ambiguous_people bigint NOT NULL DEFAULT 0);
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
    rests_until timestamptz NOT NULL DEFAULT '-infinity',
    -- The bucket at the person's last failed deal.
    tried float8,
    -- The source has the person in several groups, or in several rows that are the latest.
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
    -- The label's daily review is due a day after this time.
    reviewed_at timestamptz,
    -- The label's last joint renewal, and its blocks, each once per changed member.
    renewed_at timestamptz,
    renewed integer[],
    -- The depth that the combination deserved at the last monthly deal.
    depth integer,
    -- The label's last deal has failed, and no block was freed for it yet.
    has_failed_deal boolean);
COMMENT ON TABLE <groups> IS
    'Benchmark: for each combination of dimensions its people, and the histogram and the sum of the blocks with this label.';

CREATE TABLE <memory> (
    person uuid PRIMARY KEY,
    rests_until timestamptz NOT NULL);
COMMENT ON TABLE <memory> IS 'Benchmark: salted hashes of people who left a block in the last 30 days and are gone.';

-- Without a key, so that no writer waits for another one.
CREATE TABLE <queue> (subject <id>);
ALTER TABLE <queue> REPLICA IDENTITY FULL;
COMMENT ON TABLE <queue> IS 'Benchmark: people whom the next refresh looks up again. NULL is everybody.';

-- seen is the time of the last refresh that the withdrawing transaction saw.
CREATE TABLE <withdrawn> (subject <id>, kept float8[] NOT NULL DEFAULT '{}', seen timestamptz);
ALTER TABLE <withdrawn> REPLICA IDENTITY FULL;
COMMENT ON TABLE <withdrawn> IS
    'Benchmark: people whose blocks are hidden until the next refresh, unless the block publishes a value in kept. NULL is everybody.';

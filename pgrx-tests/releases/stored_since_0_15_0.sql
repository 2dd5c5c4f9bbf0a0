-- The part of stored.sql with the formats that release 0.15.0 has added.

-- Stored brackets of each month, with the default edges for fractions. One withdrawal is newer than the counts.
CREATE SCHEMA market;
CREATE TABLE market.metrics (company int, month date, segment text, churn float8, agreed boolean, PRIMARY KEY (company, month));
INSERT INTO market.metrics
SELECT n, make_date(2026, month, 1), 'segment ' || n % 2, month * (n - 1) / 1000.0, true
FROM generate_series(1, 25) AS n, generate_series(1, 2) AS month;
SELECT community_core.benchmark_brackets('market.churn', 'market.metrics', 'company', 'churn', 'agreed', '{segment}', period => 'month');
UPDATE market.metrics SET agreed = false WHERE company = 25;

-- The ninths of a range, with a value outside it, and integer subjects that are users.
CREATE TABLE market.traders (id int PRIMARY KEY, score int, shares boolean, turnover int, days int);
INSERT INTO market.traders SELECT n, CASE n WHEN 1 THEN 999 ELSE 30 + n END, true, 1000 + 50 * n, 20 + n % 3 FROM generate_series(1, 30) AS n;
SELECT community_core.benchmark_brackets('market.scores', 'market.traders', 'id', 'score', 'shares', minimum => 0, maximum => 100);
SELECT community_core.set_option('market.scores', 'subjects_are_users', 'on');

-- A dropped benchmark whose value had a divisor.
SELECT community_core.benchmark_table('market.daily_turnover', 'market.traders', 'id', 'turnover / days', 'shares');
SELECT community_core.drop_benchmark('market.daily_turnover');

-- A plain answer, a polymorphic key, a column that names nobody, and the exclusion of a dropped column from the export.
CREATE SCHEMA studio;
CREATE TABLE studio.artists (id int PRIMARY KEY, name text, verdict text, password text);
CREATE TABLE studio.works (id int PRIMARY KEY, artist_id int NOT NULL REFERENCES studio.artists ON DELETE CASCADE, is_sold boolean);
CREATE TABLE studio.rich_texts (id int PRIMARY KEY, record_type text, record_id int, body text);
CREATE TABLE studio.sketches (id int PRIMARY KEY, artist_id int REFERENCES studio.artists ON DELETE SET NULL, body text);
CREATE TABLE studio.loans (id int PRIMARY KEY, artist_id int);
SELECT community_core.audit_tables(schema => 'studio');
SELECT community_core.declare_people('studio.artists');
SELECT community_core.declare_rows('studio.rich_texts', 'record_id', 'own'), community_core.declare_rows('studio.loans', 'artist_id', 'no');
SELECT community_core.declare_personal_data('studio.artists', 'id', exclude => '{verdict}');
ALTER TABLE studio.artists DROP verdict;
INSERT INTO studio.artists SELECT n, 'Artist ' || n FROM generate_series(1, 3) AS n;
INSERT INTO studio.works VALUES (1, 1), (2, 2);
INSERT INTO studio.rich_texts VALUES (1, 'Artist', 1, 'Born in May'), (2, 'Work', 1, 'Oil on wood');

-- An entry that names the excluded column that its UPDATE has changed.
UPDATE studio.artists SET name = 'Renamed', password = 'only an example' WHERE id = 1;

-- An erased person with a deleted row whose key has no answer yet.
INSERT INTO studio.sketches VALUES (1, 3, 'A hand');
DELETE FROM studio.sketches;
SELECT community_core.erase_person('studio.artists', '3');

-- A table of tokens that the owner has chosen to audit, and a dropped table with forced row-level security.
CREATE TABLE studio.sessions (id int PRIMARY KEY, expires_at timestamptz);
CREATE TABLE studio.offers (id int PRIMARY KEY);
ALTER TABLE studio.offers ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
SELECT community_core.audit_tables('{sessions,offers}', schema => 'studio');
DROP TABLE studio.offers;

-- A protected count beside a BEFORE trigger of the application.
CREATE TABLE market.stalls (id int PRIMARY KEY, sales int NOT NULL DEFAULT 0, is_busy boolean);
CREATE TABLE market.sales (id int PRIMARY KEY, stall_id int NOT NULL REFERENCES market.stalls);
CREATE INDEX ON market.sales (stall_id);
CREATE FUNCTION market.mark_busy() RETURNS trigger LANGUAGE plpgsql SET search_path = '' AS $$ BEGIN NEW.is_busy := NEW.sales > 1; RETURN NEW; END $$;
CREATE TRIGGER mark_busy BEFORE UPDATE ON market.stalls FOR EACH ROW EXECUTE FUNCTION market.mark_busy();
SELECT community_core.create_rollup('market.stalls', 'sales', 'count(*)', 'market.sales');
INSERT INTO market.stalls VALUES (1);
INSERT INTO market.sales VALUES (1, 1), (2, 1);

-- A pair whose ids only look like roles, and a match that has outlasted one of its yeses.
CREATE TABLE market.routes (from_id int, to_id int, PRIMARY KEY (from_id, to_id));
SELECT community_core.set_option('market.routes', 'accepted', 'from_id, to_id');
SELECT community_core.create_canonical_pair('market.routes', 'from_id', 'to_id');
INSERT INTO market.routes VALUES (2, 1);
INSERT INTO shop.choices VALUES (2, 7, 3, true), (2, 3, 7, true);
UPDATE shop.choices SET choice = false WHERE (event, chooser) = (2, 7);

-- A Stripe event without a customer, which is stored whole because it has the id of a user.
SELECT linkup.ingest_stripe_event('evt_checkout', 'checkout.session.completed', jsonb_build_object('created', 1, 'data', jsonb_build_object('object',
    '{"id": "cs_1", "client_reference_id": "00000000-0000-4000-8000-0000000000d1", "customer_details": {"name": "Member 1"}}'::jsonb)));

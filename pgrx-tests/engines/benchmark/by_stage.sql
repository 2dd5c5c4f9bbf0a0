CREATE SCHEMA figures;
SET LOCAL search_path = figures;
CREATE TABLE people (id uuid PRIMARY KEY);
CREATE TABLE consent_preferences (
    user_id uuid REFERENCES people ON DELETE CASCADE, category text, enabled boolean);
CREATE TABLE profiles (id uuid PRIMARY KEY REFERENCES people ON DELETE CASCADE, stage text, industry text);
CREATE TABLE scores (
    user_id uuid REFERENCES people ON DELETE CASCADE, overall_score numeric, created_at timestamptz DEFAULT now());
CREATE FUNCTION person(number integer) RETURNS uuid LANGUAGE sql IMMUTABLE
    AS $$ SELECT lpad(to_hex(number), 32, '0')::uuid $$;
CREATE FUNCTION join_in(number integer, stage text, industry text, score numeric) RETURNS void LANGUAGE sql AS $$
    INSERT INTO people VALUES (person(number));
    INSERT INTO profiles VALUES (person(number), stage, industry);
    INSERT INTO consent_preferences VALUES (person(number), 'benchmarks', true);
    INSERT INTO scores SELECT person(number), score WHERE score IS NOT NULL;
$$;
SELECT community_core.create_benchmark('irs_by_stage',
    'SELECT p.id AS subject, s.overall_score AS value, s.created_at AS observed_at, p.stage
     FROM profiles p JOIN scores s ON s.user_id = p.id',
    dimensions => '{stage}', consent_category => 'benchmarks', consent => 'consent_preferences',
    watch => '{"profiles": "id", "scores": "user_id"}',
    minimum => 0, maximum => 100);
-- These tests examine the blocks, so no row is hidden for its accuracy.
SELECT community_core.set_option('irs_by_stage', 'min_coverage', '0'), community_core.set_option('irs_by_stage', 'max_error', '1000000');

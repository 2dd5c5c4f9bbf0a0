-- modules: spaces
-- Five people have 100 reputation points, last decayed between 200 years ago and tomorrow. Each
-- then gains 7 points, with a half-life of 30 days.
SET search_path = spaces;
SET community_core.spaces_half_life_days = 30;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 5) n;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'garden', 'Garden', test.id(1));
CREATE TEMP TABLE former AS
SELECT test.id(n) AS profile_id, now() - age AS at
FROM unnest('{-1 day,1 hour,45 days,2 years,200 years}'::interval[]) WITH ORDINALITY AS ages (age, n);
INSERT INTO reputation_aggregates (profile_id, space_id, decayed_points, last_decay_at)
SELECT profile_id, test.id(10), 100, at FROM former;
INSERT INTO reputation_events (profile_id, space_id, event_type, points) SELECT profile_id, test.id(10), 'gift', 7 FROM former;
SELECT test.equal(count(*), 5, 'people with the expected points') FROM reputation_aggregates JOIN former USING (profile_id)
WHERE decayed_points = 7 + 100 * decay_factor(last_decay_at - at);

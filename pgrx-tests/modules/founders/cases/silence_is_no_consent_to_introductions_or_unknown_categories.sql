-- modules: founders
-- Nobody has answered. Ada (1) lives, Ben (2) is soft-deleted, and account 3 does not exist.
INSERT INTO auth.users (id, deleted_at) VALUES (test.id(1), NULL), (test.id(2), now());
SET search_path = founders;
CREATE VIEW test.consents AS
SELECT string_agg(n || ' ' || category, ', ' ORDER BY n, category) AS given
FROM generate_series(1, 3) n, unnest('{benchmarks, directory, investor_intros, messaging, social_feed, mesaging, Messaging, none, NULL}'::text[]) category
WHERE has_consent(test.id(n), category) IS NOT FALSE;
SELECT test.equal(given, '1 messaging, 1 social_feed') FROM test.consents;
SET community_core.consent_gates = 'none';
SELECT test.equal(given, '1 directory, 1 investor_intros, 1 messaging, 1 social_feed') FROM test.consents;
RESET community_core.consent_gates;

-- A bulk load bypasses the trigger that withholds Ben's yes.
SET session_replication_role = replica;
INSERT INTO consent_preferences (user_id, category, enabled) SELECT id, 'investor_intros', true FROM auth.users;
RESET session_replication_role;
SELECT test.equal(given, '1 investor_intros, 1 messaging, 1 social_feed') FROM test.consents;

GRANT EXECUTE ON FUNCTION may_act_as(uuid) TO authenticated;
SELECT test.be(1), test.holds(may_act_as(), 'Ada acts as herself');
SELECT test.be(2), test.holds(NOT may_act_as(), 'Ben is nobody');
SELECT test.be(3), test.holds(NOT may_act_as(), 'a missing account is nobody');

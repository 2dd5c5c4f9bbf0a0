-- Three people meet again and again, change and delete their answers, withdraw and renew consents,
-- are suspended, held and blocked, and change their numbers. After each step, the numbers that each
-- can read must equal those of the model.
SET search_path = linkup;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(701, 703) n;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, state, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+14155550' || n, repeat(n::text, 20), 'Ada', 'Low', '1990-01-01', 'active', true, true, true, true
FROM generate_series(701, 703) n;
CREATE VIEW test.folk AS SELECT * FROM users WHERE id BETWEEN test.id(701) AND test.id(703);
INSERT INTO auth_user_map (auth_user_id, user_id) SELECT id, id FROM test.folk;
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(700), 'life', 'Town', 'open', '{}');
INSERT INTO region_memberships (user_id, region_id, status) SELECT id, test.id(700), 'active' FROM test.folk;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate, source) SELECT id, true, true, 'gift' FROM test.folk;

-- The model. latest has each person's last answer, and matched the pairs that ever had an exchange.
CREATE TABLE test.latest (me uuid, other uuid, yes boolean, PRIMARY KEY (me, other));
CREATE TABLE test.matched (me uuid, other uuid);
CREATE VIEW test.people AS
SELECT id, phone_e164, age_consent AND terms_consent AND privacy_consent AS consents,
       state = 'active' AND id NOT IN (SELECT user_id FROM safety_holds WHERE state = 'hard_hold') AS is_free FROM test.folk;
CREATE VIEW test.pairs AS
SELECT a.id AS me, b.id AS other, b.phone_e164, b.is_free AS may_meet,
       (SELECT count(*) = 2 FROM test.latest l WHERE l.yes AND ARRAY[l.me, l.other] <@ ARRAY[a.id, b.id]) AS agree
FROM test.people a JOIN test.people b ON a.id <> b.id AND a.consents AND b.consents AND a.is_free
WHERE NOT EXISTS (SELECT FROM user_blocks WHERE ARRAY[blocker_user_id, blocked_user_id] <@ ARRAY[a.id, b.id]);
CREATE VIEW test.readable AS SELECT DISTINCT me, phone_e164 FROM test.pairs JOIN test.matched USING (me, other) WHERE agree;

-- Returns false if the module refuses the meeting.
CREATE FUNCTION test.meet(host uuid, guest uuid) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    meeting uuid;
    invite  uuid;
BEGIN
    meeting := (create_linkup(host, test.id(700), '{"activity_key": "tea"}', gen_random_uuid()::text, now() - interval '1 hour')).id;
    invite := (invite_user(meeting, guest, meeting::text)).id;
    PERFORM broadcast(meeting, now() + interval '1 hour');
    PERFORM accept_invite(invite);
    PERFORM lock_linkup(meeting, 0);
    INSERT INTO linkup_outcomes (linkup_id, user_id, attendance_response) VALUES (meeting, host, 'attended'), (meeting, guest, 'attended');
    RETURN true;
EXCEPTION WHEN insufficient_privilege OR check_violation THEN
    RETURN false;
END $$;

-- An answer of NULL deletes the choice.
CREATE FUNCTION test.answer(meeting uuid, chooser uuid, target uuid, answer boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    former CONSTANT boolean := (SELECT choice FROM contact_exchange_choices WHERE linkup_id = meeting AND chooser_user_id = chooser);
BEGIN
    IF answer IS NULL THEN
        DELETE FROM contact_exchange_choices WHERE linkup_id = meeting AND chooser_user_id = chooser;
    ELSE
        PERFORM test.be('authenticated', chooser);
        INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice) VALUES (meeting, target, answer)
        ON CONFLICT (linkup_id, chooser_user_id, target_user_id) DO UPDATE SET choice = excluded.choice;
        PERFORM test.be('none');
    END IF;
    IF answer IS DISTINCT FROM former AND (answer IS NOT NULL OR former) THEN
        INSERT INTO test.latest VALUES (chooser, target, answer IS TRUE) ON CONFLICT (me, other) DO UPDATE SET yes = excluded.yes;
        INSERT INTO test.matched SELECT unnest(ARRAY[me, other]), unnest(ARRAY[other, me]) FROM test.pairs
        WHERE (me, other) = (chooser, target) AND agree AND may_meet AND EXISTS (
            SELECT FROM contact_exchange_choices WHERE choice AND ARRAY[chooser_user_id, target_user_id] <@ ARRAY[me, other]
            GROUP BY linkup_id HAVING count(*) = 2);
    END IF;
END $$;

CREATE TABLE test.steps (action text, shown bigint);
SELECT setseed(0.156);
DO $$
DECLARE
    one     uuid;
    two     uuid;
    reader  uuid;
    meeting uuid;
    action  text;
    is_good boolean;
    numbers text[];
BEGIN
    FOR step IN 1..test.short_or_long(250, 3000) LOOP
        -- Most steps concern one pair, so that it meets often.
        SELECT ids[1], ids[2] INTO one, two
        FROM (SELECT array_agg(test.id(n) ORDER BY random() + (n / 703) * 0.4) AS ids FROM generate_series(701, 703) n) AS drawn;
        action := ('{meet, yes, yes, yes, yes, yes, yes, no, delete, consent, suspend, hold, block, number, renew, renew, renew}'::text[])[1 + floor(17 * random())];
        SELECT (array_agg(l.id ORDER BY l.created_at))[1 + floor(count(*) * random())] INTO meeting FROM linkups l
        WHERE l.region_id = test.id(700) AND present_user_ids(l.id) @> ARRAY[one, two];
        action := CASE WHEN meeting IS NULL AND action IN ('yes', 'no', 'delete') THEN 'meet' ELSE action END;
        CASE action
            WHEN 'meet' THEN
                is_good := EXISTS (SELECT FROM test.pairs WHERE (me, other) = (one, two) AND may_meet);
                PERFORM test.equal(test.meet(one, two), is_good, format('step %s, a meeting', step));
            WHEN 'yes', 'no', 'delete' THEN PERFORM test.answer(meeting, one, two, nullif(action, 'delete')::boolean);
            WHEN 'consent' THEN
                EXECUTE format('UPDATE users SET %s_consent = false WHERE id = $1', ('{age, terms, privacy}'::text[])[1 + step % 3]) USING one;
            WHEN 'suspend' THEN UPDATE users SET state = 'suspended' WHERE id = one;
            WHEN 'hold' THEN INSERT INTO safety_holds (user_id, state) VALUES (one, 'hard_hold') ON CONFLICT DO NOTHING;
            WHEN 'block' THEN INSERT INTO user_blocks (blocker_user_id, blocked_user_id) VALUES (one, two) ON CONFLICT DO NOTHING;
            WHEN 'number' THEN UPDATE users SET phone_e164 = '+1415556' || lpad(step::text, 4, '0') WHERE id = one;
            WHEN 'renew' THEN
                UPDATE users SET state = 'active', age_consent = true, terms_consent = true, privacy_consent = true WHERE id IN (one, two);
                DELETE FROM safety_holds WHERE user_id IN (one, two);
                DELETE FROM user_blocks WHERE blocker_user_id IN (one, two);
        END CASE;
        COMMIT;

        FOR reader IN SELECT id FROM test.folk LOOP
            numbers := ARRAY(SELECT phone_e164 FROM test.readable WHERE me = reader ORDER BY 1);
            PERFORM test.be('authenticated', reader);
            PERFORM test.equal(ARRAY(SELECT phone_e164 FROM my_contacts ORDER BY 1), numbers, format('step %s, %s', step, action));
            PERFORM test.equal((SELECT count(DISTINCT (user_a_id, user_b_id)) FROM contact_exchanges), cardinality(numbers), 'visible exchanges');
            PERFORM test.be('none');
        END LOOP;
        PERFORM test.equal((SELECT count(DISTINCT (user_a_id, user_b_id)) * 2 FROM contact_exchanges WHERE user_a_id IN (SELECT id FROM test.folk)),
                           (SELECT count(DISTINCT (me, other)) FROM test.matched), format('step %s, stored exchanges', step));
        INSERT INTO test.steps SELECT action, count(*) FROM test.readable;
    END LOOP;
END $$;
SELECT test.equal(count(DISTINCT action), 10, 'kinds of steps'),
       test.holds(count(*) FILTER (WHERE shown > 0) > 20, 'numbers were shown'),
       test.holds(count(*) FILTER (WHERE shown = 0) > 20, 'numbers were hidden') FROM test.steps;

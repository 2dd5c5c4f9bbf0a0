-- Users invite, meet and exchange contacts, while some are suspended, put on hold or withdraw a consent.
-- ../linkup/contact_life.sql compares the readable numbers with a model after each step of one session.
-- scenario.py describes the format.

-- Setup
INSERT INTO regions (slug, display_name, state, geometry) VALUES ('town', 'Town', 'open', '{}');
CREATE VIEW public.folk AS SELECT auth_user_id AS me, user_id FROM auth_user_map;
CREATE VIEW public.coming AS
SELECT l.*, me FROM linkups l LEFT JOIN folk ON user_id = initiator_user_id
WHERE state IN ('draft', 'broadcasting', 'locked') AND event_time > now();
CREATE VIEW public.barred AS SELECT id FROM users WHERE state = 'suspended' OR deleted_at IS NOT NULL
    OR NOT (age_consent AND terms_consent AND privacy_consent)
UNION SELECT user_id FROM safety_holds WHERE state = 'hard_hold';
CREATE TABLE public.yeses (LIKE contact_exchange_choices);
CREATE FUNCTION public.keep_yes() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
AS 'BEGIN INSERT INTO public.yeses SELECT NEW.*; RETURN NULL; END';
CREATE TRIGGER keep_yes AFTER INSERT OR UPDATE ON contact_exchange_choices
FOR EACH ROW WHEN (NEW.choice) EXECUTE FUNCTION public.keep_yes();

-- Each round
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, state,
    sms_consent, age_consent, terms_consent, privacy_consent)
SELECT me, '+47' || 40000000 + nextval('serial'), me, 'Kim', 'Berg', '1990-01-01', 'active', true, true, true, true
FROM people
WHERE me NOT IN (SELECT id FROM users);
WITH new AS (INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate, source)
    SELECT me, true, true, 'gift' FROM people
    ON CONFLICT DO NOTHING RETURNING user_id),
map AS (INSERT INTO auth_user_map (auth_user_id, user_id) SELECT user_id, user_id FROM new)
INSERT INTO region_memberships (user_id, region_id, status)
SELECT user_id, id, 'active' FROM new, regions;

-- Action 4: create
SELECT me, id FROM folk, regions WHERE (SELECT count(*) FROM coming) < 4;
SELECT create_linkup(:me, :id, '{"activity_key": "tea", "group_size": {"min": 2, "max": 3}}',
    :key, now() + interval '2 days');

-- Action 22: invite
TABLE coming;
SELECT invite_user(:id, :other, :key);

-- Action 4: broadcast
SELECT * FROM coming WHERE state = 'draft';
SELECT broadcast(:id, now() + interval '1 day');

-- Action 16: accept
SELECT invited_user_id AS me, id FROM linkup_invites WHERE state = 'pending' AND sent_at IS NOT NULL;
SELECT accept_invite(:id);

-- Action 3: leave
SELECT invited_user_id AS me, linkup_id FROM linkup_invites i JOIN coming l ON l.id = linkup_id
WHERE i.state = 'accepted';
SELECT leave(:linkup_id);

-- Action 4: lock
SELECT * FROM coming WHERE state = 'broadcasting';
SELECT lock_linkup(:id, :lock_version);

-- Action 0.5: cancel
SELECT id FROM coming;
SELECT cancel(:id);

-- Action 2: resize
SELECT id FROM coming;
UPDATE linkups SET max_size = {2,3,4} WHERE id = :id;

-- Action 1.5: meet
SELECT id FROM coming WHERE state = 'locked';
UPDATE linkups SET event_time = now() WHERE id = :id;
SELECT complete(:id);

-- Action 6: attend
SELECT me, linkup_id FROM folk JOIN linkup_participants USING (user_id) JOIN linkups l ON l.id = linkup_id
WHERE state = 'completed' AND status = 'confirmed';
INSERT INTO linkup_outcomes (linkup_id, attendance_response) VALUES (:linkup_id, 'attended');

-- Action 12: choose
SELECT me, linkup_id, b.user_id
FROM folk JOIN linkup_outcomes a USING (user_id) JOIN linkup_outcomes b USING (linkup_id)
WHERE a.id <> b.id;
INSERT INTO contact_exchange_choices (linkup_id, target_user_id, choice)
VALUES (:linkup_id, :user_id, {true,true,false})
ON CONFLICT (linkup_id, chooser_user_id, target_user_id) DO UPDATE SET choice = excluded.choice;

-- Action 1: delete a choice
SELECT id FROM contact_exchange_choices;
DELETE FROM contact_exchange_choices WHERE id = :id;

-- Action 1: withdraw a consent
SELECT 1;
UPDATE users SET {age_consent,terms_consent,privacy_consent} = false WHERE id = :other;

-- Action 2: consent again
SELECT id FROM users WHERE NOT (age_consent AND terms_consent AND privacy_consent);
UPDATE users SET age_consent = true, terms_consent = true, privacy_consent = true WHERE id = :id;

-- Action 1: change a number
SELECT id FROM users WHERE deleted_at IS NULL;
UPDATE users SET phone_e164 = '+47' || 50000000 + :n WHERE id = :id AND deleted_at IS NULL;

-- Action 2: block
TABLE folk;
INSERT INTO user_blocks (blocked_user_id) VALUES (:other);

-- Action 2: unblock
SELECT blocker_user_id AS me, id FROM user_blocks;
DELETE FROM user_blocks WHERE id = :id;

-- Action 1: close the account of a host or guest
SELECT 'owner' AS me, unnest(present_user_ids(id)) AS id FROM coming WHERE state <> 'draft';
UPDATE auth.users SET deleted_at = now() WHERE id = :id;

-- Action 1: suspend
SELECT 1;
UPDATE users SET state = 'suspended' WHERE id = :other;

-- Action 2: reinstate
SELECT id FROM users WHERE state = 'suspended';
UPDATE users SET state = 'active' WHERE id = :id;

-- Action 1: strike
SELECT 1;
INSERT INTO user_strikes (user_id, strike_type, points, window_start, window_end)
VALUES (:other, 'rude', 6, now(), now() + interval '1 day');

-- Action 2: clear hold
SELECT id FROM safety_holds WHERE state <> 'none';
UPDATE safety_holds SET state = 'none', cleared_at = now() WHERE id = :id;

-- Never: More places are taken than exist.
SELECT id FROM coming l
WHERE max_size < greatest((SELECT count(*) FROM linkup_participants WHERE linkup_id = l.id AND status <> 'canceled'),
    (SELECT count(*) + 1 FROM linkup_invites WHERE linkup_id = l.id AND state = 'accepted'));

-- Never: A barred user has a place.
SELECT l.id, user_id, role FROM coming l JOIN linkup_participants ON linkup_id = l.id
WHERE status = 'confirmed' AND user_id IN (TABLE barred);

-- Never: A barred user hosts a LinkUp.
SELECT id, initiator_user_id, state FROM coming WHERE state <> 'draft' AND initiator_user_id IN (TABLE barred);

-- Never: A barred user has an open invite.
SELECT l.id, invited_user_id, i.state FROM coming l JOIN linkup_invites i ON linkup_id = l.id
WHERE i.state IN ('pending', 'accepted') AND sent_at IS NOT NULL AND invited_user_id IN (TABLE barred);

-- Never: A guest whom the initiator blocks has a place or an open invite.
SELECT l.id, blocked_user_id FROM coming l JOIN user_blocks ON blocker_user_id = initiator_user_id
JOIN linkup_invites i ON (linkup_id, invited_user_id) = (l.id, blocked_user_id)
WHERE i.state IN ('pending', 'accepted') AND sent_at IS NOT NULL;

-- Never: Contacts are exchanged without two yeses.
SELECT id FROM contact_exchanges e
WHERE user_a_id >= user_b_id
  OR 2 <> (SELECT count(DISTINCT chooser_user_id) FROM yeses
      WHERE linkup_id = e.linkup_id AND ARRAY[chooser_user_id, target_user_id] <@ ARRAY[user_a_id, user_b_id]);

-- Never: The audit log fails verification.
SELECT * FROM community_core.verify_audit('admin_audit_log');

-- Hidden: A contact who is deleted or blocked, lacks a consent or did not say yes, and any contact of a barred user.
SELECT user_id FROM my_contacts;
SELECT id FROM users u
WHERE deleted_at IS NOT NULL OR NOT (age_consent AND terms_consent AND privacy_consent) OR :me IN (TABLE barred)
  OR EXISTS (SELECT FROM user_blocks WHERE ARRAY[blocker_user_id, blocked_user_id] <@ ARRAY[u.id, :me])
  OR NOT EXISTS
      (SELECT FROM contact_exchange_choices WHERE choice AND (chooser_user_id, target_user_id) = (u.id, :me));

-- Hidden: Another person's choice.
SELECT id FROM contact_exchange_choices;
SELECT id FROM contact_exchange_choices WHERE chooser_user_id <> :me;

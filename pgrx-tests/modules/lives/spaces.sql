-- Members join spaces, write, book, enrol and pay, while owners and staff ban some of them.
-- scenario.py describes the format.

-- Setup
CREATE VIEW public.members AS SELECT profile_id AS me, space_id, role FROM space_members WHERE status = 'active';
CREATE VIEW public.active_members AS
SELECT m.* FROM members m JOIN people USING (me)
WHERE NOT EXISTS
    (SELECT FROM sanctions s
        WHERE s.profile_id = m.me
          AND s.type ~ '_ban$'
          AND s.status = 'active'
          AND coalesce(s.space_id, m.space_id) = m.space_id);
CREATE VIEW public.owners AS SELECT me, space_id FROM active_members WHERE role = 'owner';
CREATE TABLE public.paid (id text);
GRANT ALL ON paid TO service_role;
CREATE VIEW public.bans AS
SELECT profile_id, s.id AS space_id, type FROM sanctions b JOIN spaces s ON s.id = coalesce(b.space_id, s.id)
WHERE type IN ('space_ban', 'site_ban') AND b.status = 'active';

-- Action 3: found
SELECT me FROM people WHERE (SELECT count(DISTINCT space_id) FROM owners) < 2;
SELECT create_space(:key, :key);

-- Action 0.5: visibility
TABLE owners;
UPDATE spaces SET visibility = '{public,public,private}' WHERE id = :space_id;

-- Action 8: join
SELECT p.me, space_id FROM people p, owners;
SELECT join_space(:space_id);

-- Action 3: invite
TABLE owners;
SELECT invite_member(:space_id, :other);

-- Action 1: leave
TABLE members;
SELECT leave_space(:space_id);

-- Action 3: role
TABLE owners;
SELECT set_member_role(:space_id, :other, '{owner,moderator,member,member}');

-- Action 2: ban
TABLE owners;
SELECT sanction(:other, '{space_ban,space_ban,shadow_ban}', 'Rude', :space_id);

-- Action 0.7: ban from the site
SELECT 1;
SELECT sanction(:other, '{site_ban,site_ban,shadow_ban}', 'Spam');

-- Action 1: remove post
SELECT me, id FROM owners JOIN posts USING (space_id);
SELECT sanction_content('post', :id, 'removal', 'Spam');

-- Action 4: pardon
SELECT id FROM sanctions WHERE status = 'active';
SELECT reverse_sanction(:id);

-- Action 1: block
TABLE people;
INSERT INTO blocks (blocked_id) VALUES (:other);

-- Action 1: unblock
SELECT blocker_id AS me FROM blocks;
DELETE FROM blocks;

-- Action 2: message
TABLE people;
SELECT send_message(:other, :key);

-- Action 2: ask
TABLE members;
INSERT INTO posts (space_id, post_type, title) VALUES (:space_id, 'question', :key);

-- Action 1: delete post
SELECT author_id AS me, id FROM posts WHERE deleted_at IS NULL;
SELECT delete_post(:id);

-- Action 4: answer
SELECT me, id FROM members JOIN posts USING (space_id) WHERE state = 'published';
INSERT INTO answers (question_id, body) VALUES (:id, :key);

-- Action 1: delete answer
SELECT author_id AS me, id FROM answers;
SELECT delete_answer(:id);

-- Action 3: accept
SELECT p.author_id AS me, a.id FROM answers a JOIN posts p ON p.id = question_id WHERE p.state = 'published';
SELECT accept_answer(:id);

-- Action 3: comment
SELECT me, id FROM members JOIN posts USING (space_id) WHERE state = 'published';
INSERT INTO comments (post_id, body) VALUES (:id, :key);

-- Action 5: vote
SELECT me, id FROM members JOIN posts USING (space_id) WHERE state = 'published';
INSERT INTO votes (post_id, value) VALUES (:id, 1);

-- Action 2: unvote
SELECT profile_id AS me, id FROM votes;
DELETE FROM votes WHERE id = :id;

-- Action 2: event
SELECT *, gen_random_uuid() AS id FROM owners WHERE (SELECT count(*) FROM events WHERE status = 'published') < 3;
INSERT INTO events (id, space_id, title, start_at, end_at, capacity, price, currency)
VALUES (:id, :space_id, :key, now() + interval '9 days', now() + interval '10 days', 3, {0,15,15}, 'EUR');
SELECT publish_event(:id);

-- Action 0.4: cancel event
SELECT id FROM events WHERE status = 'published';
SELECT cancel_event(:id);

-- Action 1: resize
SELECT id FROM events WHERE status = 'published';
UPDATE events SET capacity = {2,3,5} WHERE id = :id;

-- Action 12: book
SELECT me, id FROM people, events WHERE status = 'published';
SELECT {book_ticket,book_ticket,join_waitlist}(:id);

-- Action 4: cancel ticket
SELECT profile_id AS me, id FROM event_tickets WHERE status <> 'cancelled';
SELECT cancel_ticket(:id);

-- Action 1: hold lapses
SELECT 'owner' AS me, id FROM event_tickets WHERE status IN ('unpaid', 'reserved');
UPDATE event_tickets SET reserved_until = now() WHERE id = :id AND reserved_until IS NOT NULL;

-- Action 5: pay ticket
SELECT id FROM event_tickets WHERE price > 0 AND status = '{unpaid,unpaid,cancelled}';
SELECT report_ticket_payment(:id, :key);
INSERT INTO paid VALUES (:key);

-- Action 2: refund payment
SELECT payment_id FROM refunds_due();
SELECT report_refund(:payment_id, :key);

-- Action 2: donate
TABLE members;
INSERT INTO donations (target_type, target_id, amount, currency) VALUES ('space', :space_id, :n, 'EUR');

-- Action 4: settle
SELECT id FROM donations WHERE status = 'pending';
SELECT {complete,complete,fail}_donation(:id, :key);

-- Action 2: refund donation
SELECT id FROM donations WHERE status = 'completed' AND refund_of IS NULL;
SELECT refund_donation(:id, :key, 20);

-- Action 2: bounty
SELECT author_id AS me, id FROM posts WHERE state = 'published';
INSERT INTO bounties (target_type, target_id, amount, currency, expires_at)
VALUES ('question', :id, :n, 'EUR', now() + interval '{3,900} seconds');

-- Action 2: fund
SELECT id FROM bounties WHERE status = 'pending';
SELECT report_bounty_payment(:id, :key);
INSERT INTO paid VALUES (:key);

-- Action 1: release
SELECT sponsor_id AS me, b.id, author_id FROM bounties b JOIN answers ON question_id = target_id
WHERE status = 'funded';
SELECT release_bounty(:id, :author_id);

-- Action 1: payout account
SELECT id FROM profiles;
INSERT INTO payout_accounts (profile_id, provider, external_account_id, kyc_status)
VALUES (:id, 'bank', :key, 'verified');

-- Action 1: pay out
SELECT 1;
SELECT finish_payout_job(id, attempts, 'po' || id) FROM claim_payout_jobs(3);

-- Action 2: publish a workshop
SELECT *, gen_random_uuid() AS id FROM owners WHERE (SELECT count(*) FROM workshops WHERE status = 'published') < 3;
INSERT INTO workshops (id, space_id, title) VALUES (:id, :space_id, :key);
INSERT INTO workshop_sessions (workshop_id, start_at, end_at, meeting_link)
VALUES (:id, now() + interval '1 day', now() + interval '2 days', 'https://example.org/' || :key);
UPDATE workshops SET status = 'published' WHERE id = :id;

-- Action 0.4: cancel a workshop
SELECT id FROM workshops WHERE status = 'published';
UPDATE workshops SET status = 'cancelled' WHERE id = :id;

-- Action 6: enrol
SELECT me, id FROM people, workshops WHERE status = 'published';
INSERT INTO workshop_enrollments (workshop_id) VALUES (:id);

-- Action 3: drop out or return
SELECT profile_id AS me, id FROM workshop_enrollments;
UPDATE workshop_enrollments SET status = '{dropped,enrolled}' WHERE id = :id;

-- Action 2: store a card
SELECT id FROM profiles;
INSERT INTO payment_methods (profile_id, provider, external_id, last4) VALUES (:id, 'bank', :key, '4242');

-- Action 3: pledge
SELECT me, space_id, id FROM members JOIN payment_methods ON profile_id = me;
INSERT INTO pledges (target_type, target_id, interval, amount, currency, payment_method_id)
VALUES ('space', :space_id, 'month', :n, 'EUR', :id);

-- Action 2: pause, resume or cancel a pledge
SELECT profile_id AS me, id FROM pledges WHERE status <> 'cancelled';
UPDATE pledges SET status = '{paused,active,cancelled}' WHERE id = :id;

-- Action 2: charge pledges
SELECT 1;
SELECT claim_due_pledges(3);

-- Never: A stored count differs from a recount.
SELECT id FROM posts p JOIN questions ON post_id = id
WHERE score <> (SELECT coalesce(sum(value), 0) FROM votes WHERE post_id = p.id)
  OR comment_count <> (SELECT count(*) FROM comments WHERE post_id = p.id AND state = 'published')
  OR answer_count <> (SELECT count(*) FROM answers WHERE question_id = p.id AND state = 'published')
  OR accepted_answer_id IS DISTINCT FROM
      (SELECT id FROM answers WHERE question_id = p.id AND is_accepted AND state = 'published');

-- Never: A reputation differs from the sum of its events.
SELECT profile_id FROM reputation_aggregates a
WHERE total_points <>
    (SELECT coalesce(sum(points), 0) FROM reputation_events
        WHERE (profile_id, space_id) = (a.profile_id, a.space_id));

-- Never: Active members have no active owner, and status() does not report it.
SELECT 'spaces.spaces ' || space_id FROM active_members GROUP BY space_id HAVING NOT bool_or(role = 'owner')
EXCEPT SELECT object FROM last_status WHERE check_name = 'space_owner';

-- Never: More places are taken than exist.
SELECT id FROM events e
WHERE places_taken > capacity
  OR places_taken <> (SELECT count(*) FROM event_tickets WHERE event_id = e.id AND status <> 'cancelled');

-- Never: A person who is banned from a space is an active member of it.
SELECT me, space_id FROM members INTERSECT SELECT profile_id, space_id FROM bans WHERE type = 'space_ban';

-- Never: A banned person has a ticket.
SELECT t.id, profile_id, t.status
FROM event_tickets t JOIN events e ON e.id = event_id JOIN bans USING (profile_id, space_id)
WHERE t.status <> 'cancelled';

-- Never: An outsider has a ticket in a private space.
SELECT t.id, profile_id, t.status
FROM event_tickets t JOIN events e ON e.id = event_id JOIN spaces s ON s.id = space_id
WHERE t.status <> 'cancelled'
  AND visibility = 'private'
  AND (profile_id, space_id) NOT IN (SELECT me, space_id FROM members);

-- Never: A ticket outlives its event or its holder.
SELECT t.id FROM event_tickets t JOIN events e ON e.id = event_id
WHERE t.status <> 'cancelled' AND (e.status = 'cancelled' OR profile_id IS NULL);

-- Never: A payment buys nothing and is not refunded.
TABLE paid EXCEPT SELECT payment_id FROM event_tickets WHERE status = 'booked'
EXCEPT SELECT payment_id FROM refunds_due()
EXCEPT SELECT payment_id FROM reported_payments
WHERE status = 'refunded' OR target_id IN (SELECT id FROM bounties WHERE status IN ('funded', 'released'));

-- Never: Refunds exceed their donation.
SELECT id FROM donations d
WHERE refund_of IS NULL
  AND amount < (SELECT sum(abs(amount)) FROM donations WHERE refund_of = d.id AND status <> 'failed');

-- Never: An escrow balance differs from its transactions.
SELECT id FROM bounties b
WHERE escrow_balance <> amount * (status = 'funded')::int
  OR escrow_balance <>
      (SELECT coalesce(sum(amount * ((to_account = 'escrow')::int - (from_account = 'escrow')::int)), 0)
          FROM bounty_transactions
          WHERE bounty_id = b.id);

-- Never: Payouts exceed the released bounties.
SELECT sum(amount)
FROM payout_jobs HAVING sum(amount) > (SELECT coalesce(sum(amount), 0) FROM bounties WHERE status = 'released');

-- Never: A banned person or an outsider is enrolled.
SELECT e.id FROM workshop_enrollments e JOIN workshops w ON w.id = workshop_id JOIN spaces s ON s.id = space_id
WHERE e.status = 'enrolled'
  AND w.status = 'published'
  AND profile_id IS NOT NULL
  AND ((profile_id, space_id) IN (SELECT profile_id, space_id FROM bans)
      OR visibility = 'private' AND (profile_id, space_id) NOT IN (SELECT me, space_id FROM members));

-- Never: A pledge is charged twice in its month, or with another amount.
SELECT p.id FROM pledges p JOIN donations d ON d.pledge_id = p.id AND d.refund_of IS NULL
GROUP BY p.id HAVING sum(d.amount) <> p.amount;

-- Never: A pledge of a banned or deleted person is ready to be charged.
SELECT id FROM pledges JOIN spaces_private.waiting_pledges USING (id)
WHERE NOT EXISTS (SELECT FROM people WHERE me = profile_id)
  OR (profile_id, space_id) IN (SELECT profile_id, space_id FROM bans);

-- Never: The audit log fails verification.
SELECT * FROM community_core.verify_audit('audit_logs');

-- Hidden: A post that is unpublished or private, or whose author is blocked or shadow-banned.
SELECT id FROM posts UNION SELECT id FROM front_page('newest');
SELECT p.id FROM posts p JOIN spaces s ON s.id = space_id LEFT JOIN members m ON m.space_id = s.id AND me = :me
WHERE author_id IS DISTINCT FROM :me
  AND coalesce(role, 'member') = 'member'
  AND (state <> 'published'
      OR visibility = 'private' AND me IS NULL
      OR author_id IN
          (SELECT blocked_id FROM blocks WHERE blocker_id = :me
              UNION SELECT profile_id FROM sanctions
              WHERE type = 'shadow_ban' AND status = 'active' AND coalesce(space_id, s.id) = s.id));

-- Hidden: The link of a workshop in which the reader has no place.
SELECT workshop_id FROM workshop_session_links;
SELECT id FROM workshops WHERE space_id NOT IN (SELECT space_id FROM members WHERE me = :me AND role <> 'member')
EXCEPT SELECT workshop_id FROM workshop_enrollments WHERE profile_id = :me AND status <> 'dropped';

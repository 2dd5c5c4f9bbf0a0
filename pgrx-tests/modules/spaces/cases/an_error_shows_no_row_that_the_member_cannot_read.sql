-- modules: spaces
-- slow
-- A space has content, tickets, a bounty and a webhook. People call functions of the module while
-- an application's CHECK constraint rejects the rows that these functions write.
\ir ../../../support/consequences/table.sql
SET search_path = spaces, public;
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id, role) VALUES (test.id(10), test.id(2), 'owner'), (test.id(10), test.id(3), 'member');
INSERT INTO posts (id, space_id, author_id, title, post_type) VALUES (test.id(20), test.id(10), test.id(3), 'Kites', 'question');
INSERT INTO answers (id, question_id, author_id, body) VALUES (test.id(21), test.id(20), test.id(2), 'Bamboo');
INSERT INTO comments (id, post_id, author_id, body) SELECT test.id(n), test.id(20), test.id(3), 'Thanks' FROM generate_series(22, 24) AS n;
INSERT INTO tags (id, space_id, name) VALUES (test.id(30), test.id(10), 'a'), (test.id(31), test.id(10), 'b');
INSERT INTO follows (profile_id, tag_id) VALUES (test.id(3), test.id(30));
INSERT INTO events (id, space_id, title, start_at, end_at, status, capacity)
SELECT test.id(n), test.id(10), 'Fair', now() + '8 hours', now() + '9 hours', 'published', 1 FROM generate_series(40, 41) AS n;
INSERT INTO event_tickets (id, event_id, profile_id, price, status, reserved_until)
VALUES (test.id(42), test.id(40), test.id(2), 0, 'unpaid', now()), (test.id(43), test.id(41), test.id(3), 0, 'booked', NULL);
INSERT INTO event_waitlist (event_id, profile_id) VALUES (test.id(41), test.id(2));
INSERT INTO payout_accounts (profile_id, provider, external_account_id, kyc_status) VALUES (test.id(2), 'bank', 'acct', 'verified');
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at)
VALUES (test.id(50), test.id(3), 'post', test.id(20), 5, 'EUR', now() + '1 day');
SELECT fund_bounty(test.id(50), 'pi_1'), test.be(3), delete_comment(test.id(24)), test.be(2);
INSERT INTO webhooks (space_id, target_url, secret) VALUES (test.id(10), 'https://example.org', repeat('s', 32));
INSERT INTO blocks (blocked_id) VALUES (test.id(4));
SELECT test.be('none');

-- Runs a call while a constraint of the application refuses each row of one table. Returns the constraint and the detail.
CREATE FUNCTION test.refusal(relation regclass, person integer, call text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    rule   text;
    detail text;
BEGIN
    EXECUTE format('ALTER TABLE %s ADD CONSTRAINT own CHECK (false) NOT VALID', relation);
    PERFORM test.be(person);
    EXECUTE 'SELECT ' || call;
    RAISE EXCEPTION '% passed', call;
EXCEPTION WHEN check_violation THEN
    GET STACKED DIAGNOSTICS rule = CONSTRAINT_NAME, detail = PG_EXCEPTION_DETAIL;
    RETURN rule || replace(detail, 'The failing row is shown only in the server''s log.', '');
END
$$;
SELECT test.equal(test.refusal(relation::regclass, person, call), 'own', call) FROM (VALUES
    ('event_tickets', 3, 'book_ticket(test.id(40))'),
    ('event_waitlist', 3, 'cancel_ticket(test.id(43))'),
    ('payout_jobs', 3, 'release_bounty(test.id(50), test.id(2))'),
    ('follows', 1, 'merge_tags(test.id(30), test.id(31))'),
    ('webhooks', 2, 'leave_space(test.id(10))'),
    ('profiles', 4, 'join_space(test.id(10))'),
    ('posts', 3, 'delete_post(test.id(20))'),
    ('posts', 1, 'pin_post(test.id(20))'),
    ('posts', 1, 'lock_thread(test.id(20))'),
    ('posts', 1, $$sanction_content('post', test.id(20), 'removal', 'Spam')$$),
    ('questions', 1, $$close_question(test.id(20), 'Off topic')$$),
    ('answers', 3, 'accept_answer(test.id(21))'),
    ('answers', 2, 'delete_answer(test.id(21))'),
    ('comments', 3, 'delete_comment(test.id(22))'),
    ('comments', 3, $$restore_content('comment', test.id(24))$$),
    ('comments', 1, 'move_comment(test.id(22), test.id(23))')) AS c (relation, person, call);

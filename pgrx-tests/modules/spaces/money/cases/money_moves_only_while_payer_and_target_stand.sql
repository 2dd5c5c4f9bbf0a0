-- modules: spaces
-- slow
\ir ../../../../support/consequences/table.sql
SET search_path = spaces;
-- Person 2 pledges to the space 10, to person 3, to that person's post 41, to event 21 and to workshop 30. Person 3 is owed a payout.
INSERT INTO spaces (id, slug, name, created_by) VALUES (test.id(10), 'club', 'Club', test.id(1));
INSERT INTO space_members (space_id, profile_id) VALUES (test.id(10), test.id(2)), (test.id(10), test.id(3));
INSERT INTO posts (id, space_id, author_id, title) VALUES (test.id(41), test.id(10), test.id(3), 'Appeal');
INSERT INTO events (id, space_id, title, start_at, end_at, status) VALUES (test.id(21), test.id(10), 'Fair', now() + '1 day', now() + '2 days', 'published');
INSERT INTO workshops (id, space_id, title, status) VALUES (test.id(30), test.id(10), 'Course', 'published');
INSERT INTO payment_methods (id, profile_id, provider, external_id, last4) VALUES (test.id(2), test.id(2), 'acme', 'pm_1', '3M02');
CREATE TABLE test.targets (kind, id) AS
VALUES ('space', test.id(10)), ('profile', test.id(3)), ('post', test.id(41)), ('event', test.id(21)), ('workshop', test.id(30));
INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency, payment_method_id)
SELECT test.id(2), kind, id, 'month', 5, 'EUR', test.id(2) FROM test.targets;
INSERT INTO bounties (id, sponsor_id, target_type, target_id, amount, currency, expires_at) VALUES (test.id(50), test.id(2), 'post', test.id(41), 5, 'EUR', now() + '9 days');
INSERT INTO payout_accounts (id, profile_id, provider, external_account_id, kyc_status) VALUES (test.id(3), test.id(3), 'acme', 'acct_3', 'verified');
SELECT enqueue_payout('owed', test.id(3), 10, 'EUR');

-- Returns the kinds of targets for which the statement is refused.
CREATE FUNCTION test.refused(statement text, kinds text[] DEFAULT '{space,profile,post,event,workshop}') RETURNS SETOF text
LANGUAGE plpgsql AS $$
DECLARE
    target test.targets;
BEGIN
    FOR target IN SELECT * FROM test.targets WHERE kind = ANY (kinds) LOOP
        BEGIN
            EXECUTE statement USING target.kind, target.id;
            RAISE SQLSTATE 'UNDO1';
        EXCEPTION
            WHEN SQLSTATE 'UNDO1' THEN NULL;
            WHEN check_violation OR foreign_key_violation THEN RETURN NEXT target.kind;
        END;
    END LOOP;
END
$$;

CREATE TABLE test.losses (statements, stopped, cancelled, payouts) AS VALUES
    ($$SELECT$$, '{}'::text[], '-', 1),
    ($$SELECT sanction_content('post', test.id(41), 'removal', 'Fraud')$$, '{post}', '-', 1),
    ($$SELECT sanction_content('post', test.id(41), 'quarantine', 'Fraud?')$$, '{post}', '-', 1),
    ($$SELECT reverse_sanction(id) FROM sanction_content('post', test.id(41), 'removal', 'Fraud')$$, '{}', '-', 1),
    ($$UPDATE posts SET state = 'held'$$, '{post}', '-', 1),
    ($$SELECT test.be(3), delete_post(test.id(41))$$, '{post}', '-', 1),
    ($$UPDATE posts SET state = 'deleted', deleted_at = now() - interval '2 days'$$, '{post}', 'post', 1),
    ($$DELETE FROM posts$$, '{post}', 'post', 1),
    ($$SELECT cancel_event(test.id(21))$$, '{event}', 'event', 1),
    ($$UPDATE workshops SET status = 'cancelled'$$, '{workshop}', 'workshop', 1),
    ($$SELECT sanction(test.id(3), 'space_ban', 'Fraud', test.id(10))$$, '{post}', '-', 1),
    ($$SELECT sanction(test.id(3), 'site_ban', 'Fraud')$$, '{post,profile}', '-', 0),
    ($$SELECT sanction(test.id(3), 'shadow_ban', 'Spam')$$, '{}', '-', 1),
    ($$UPDATE auth.users SET deleted_at = now() WHERE id = test.id(3)$$, '{post,profile}', '-', 0),
    ($$DELETE FROM auth.users WHERE id = test.id(3)$$, '{post,profile}', 'profile', 0),
    ($$SELECT sanction(test.id(2), 'space_ban', 'Rude', test.id(10))$$, '{event,post,space,workshop}', '-', 1),
    ($$SELECT sanction(test.id(2), 'site_ban', 'Rude')$$, '{event,post,profile,space,workshop}', '-', 1),
    ($$UPDATE auth.users SET deleted_at = now() WHERE id = test.id(2)$$, '{event,post,profile,space,workshop}', '-', 1);
CREATE FUNCTION test.list(kinds text[]) RETURNS text
LANGUAGE sql RETURN coalesce(nullif(array_to_string(kinds, ' '), ''), '-');

INSERT INTO test.things VALUES
    ('not charged', $$SELECT kind FROM test.targets EXCEPT SELECT target_type FROM claim_due_pledges(99)$$),
    ('cancelled', $$SELECT target_type FROM pledges WHERE status = 'cancelled'$$),
    ('donor told', $$SELECT p.target_type FROM notifications n JOIN pledges p ON p.id::text = n.payload ->> 'pledge_id' WHERE n.channel = 'in_app'$$),
    ('new donation', $q$SELECT test.refused($$INSERT INTO donations (profile_id, target_type, target_id, amount, currency)
                                              VALUES (test.id(2), $1, $2, 5, 'EUR')$$)$q$),
    ('new pledge', $q$SELECT test.refused($$INSERT INTO pledges (profile_id, target_type, target_id, interval, amount, currency)
                                            VALUES (test.id(2), $1, $2, 'week', 5, 'EUR')$$)$q$),
    ('new bounty', $q$SELECT test.refused($$INSERT INTO bounties (sponsor_id, target_type, target_id, amount, currency, expires_at)
                                            VALUES (test.id(2), $1, $2, 5, 'EUR', now() + '1 day')$$, '{post,event,workshop}')$q$),
    ('funded', $q$SELECT test.refused($$SELECT fund_bounty(test.id(50), 'pi_1')$$, '{post}')$q$),
    ('payouts', $$SELECT count(*) FROM claim_payout_jobs(9)$$);
INSERT INTO test.causes
SELECT statements, format('%1$s | %2$s | %1$s | %1$s | %1$s | %3$s | %4$s | %5$s', test.list(stopped), cancelled,
                          test.list(array_remove(array_remove(stopped, 'space'), 'profile')),
                          CASE WHEN 'post' = ANY (stopped) THEN 'post' ELSE '-' END, payouts)
FROM test.losses;
CALL test.check_causes();

-- The same test decides when a worker has died. A pledge that waits does not count against the worker.
INSERT INTO test.things VALUES
    ('not claimed again', $$SELECT kind FROM test.targets EXCEPT SELECT target_type FROM claim_due_pledges(99, now() + '1 hour')$$),
    ('payouts', $$SELECT count(*) FROM claim_payout_jobs(9, now() + '1 hour')$$);
INSERT INTO test.causes
SELECT 'SELECT claim_due_pledges(99); SELECT claim_payout_jobs(9); ' || statements, test.list(stopped) || ' | ' || payouts FROM test.losses;
CALL test.check_causes();

SELECT sanction_content('post', test.id(41), 'removal', 'Fraud'), cancel_event(test.id(21));
SELECT test.equal(count(*), 3) FROM spaces_private.waiting_pledges;
SELECT test.equal(count(*), 3, 'pledges that wait take no place in a batch') FROM generate_series(1, 3) n, claim_due_pledges(n / n);
INSERT INTO donations (profile_id, target_type, target_id, amount, currency, status) VALUES (test.id(2), 'post', test.id(41), 5, 'EUR', 'completed');

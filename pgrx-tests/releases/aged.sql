-- A stored database gets older with each day. Let its own release expire what has become due, so
-- that the changes after the update do not depend on the day of the test.
DO $$
DECLARE
    job text;
BEGIN
    FOREACH job IN ARRAY '{
        forum.refresh_resource_flags(), second.refresh_resource_flags(), linkup.expire_due(), linkup.release_expired_holds(),
        spaces.expire_sanctions(), spaces.release_places(), spaces.remind_ticket_holders(), spaces.expire_bounties(1000),
        spaces.enqueue_bounty_payouts(), spaces.decay_reputation(), spaces.drop_outdated_notifications()}'::text[]
    LOOP
        IF to_regproc(split_part(job, '(', 1)) IS NOT NULL THEN
            EXECUTE 'SELECT ' || job;
        END IF;
    END LOOP;
    IF to_regclass('community_state.waiting_erasure') IS NOT NULL THEN
        UPDATE community_state.waiting_erasure SET due_at = now() + interval '1 day';
    END IF;
    -- maintain() ends an erasure after 30 days. It must not lose a younger one.
    IF to_regclass('community_state.erasure') IS NOT NULL THEN
        UPDATE community_state.erasure SET erased_at = greatest(erased_at, now() - interval '29 days');
    END IF;
END
$$;

-- The calls that maintain() makes, each with its place in the order.
VALUES
    (1, 'expire_sanctions()'),
    (2, 'release_places()'),
    (3, 'remind_ticket_holders()'),
    (4, 'expire_bounties(1000)'),
    (5, 'enqueue_bounty_payouts()'),
    (6, 'decay_reputation()'),
    (7, 'drop_outdated_notifications()'),
    -- A call named has_more is committed and repeated while it returns true.
    (100, 'send_announcements() AS has_more')

-- The calls that maintain() makes, each with its place in the order.
VALUES
    (1, 'expire_due()'),
    (2, 'release_expired_holds()'),
    (3, 'retry_stripe_events()'),
    (4, 'entitle_subscribers()')

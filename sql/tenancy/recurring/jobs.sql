-- The calls that maintain() makes, each with its place in the order.
VALUES
    (1, 'erase_closed_organizations() AS has_more')

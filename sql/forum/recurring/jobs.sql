-- The calls that maintain() makes, each with its place in the order.
VALUES
    (1, 'refresh_resource_flags()')

-- Further checks of status(): the name, and the function that returns the other columns.
VALUES
    ('payment_gone', 'check_returned_payments'),
    ('safety_rule', 'check_safety_rules'),
    ('skipped_row', 'check_skipped_rows')

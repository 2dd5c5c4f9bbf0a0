-- Further checks of status(): the name, and the function that returns the other columns.
VALUES
    ('adopted_rows', 'check_adopted_rows'),
    ('encryption_key', 'check_old_keys'),
    ('payment_gone', 'check_returned_payments'),
    ('payment_unknown', 'check_unsettled_payments'),
    ('payment_withheld', 'check_withheld_payments'),
    ('refund_due', 'check_refunds_due'),
    ('space_owner', 'check_owners')

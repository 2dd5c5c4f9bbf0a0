-- Further checks of status(): the name, and the function that returns the other columns.
VALUES
    ('payment_gone', 'check_returned_payments')

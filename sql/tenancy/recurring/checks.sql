-- Further checks of status(): the name, and the function that returns the other columns.
VALUES
    ('adopted_rows', 'check_adopted_rows'),
    ('organization_admin', 'check_admins')

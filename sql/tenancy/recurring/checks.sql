-- Further checks of status(): the name, and the function that returns the other columns.
VALUES
    ('adopted_rows', 'check_adopted_rows'),
    ('closed_organization', 'check_closed_organizations'),
    ('organization_admin', 'check_admins')

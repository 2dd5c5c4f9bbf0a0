-- modules: linkup,spaces
-- slow
-- Staff have written a person's address into the log, in an entry about another object.
SELECT test.be('service_role');
SELECT spaces.log_staff_action('read', 'post', test.id(7), details => '{"reason": "4 Elm Road"}'),
       linkup.log_admin_action('viewed', 'linkups', test.id(7), '4 Elm Road', '{"note": "4 Elm Road"}');
SELECT test.be('none');
CREATE VIEW test.addresses AS
SELECT FROM (SELECT l::text FROM spaces.audit_logs l UNION ALL SELECT l::text FROM linkup.admin_audit_log l) AS entries (entry) WHERE entry ~ 'Elm Road';
SELECT test.equal(count(*), 2, 'entries with the address') FROM test.addresses;
SELECT community_core.erase_audit_subject(test.id(7));
SELECT test.equal(count(*), 0, 'entries with the address') FROM test.addresses;
SELECT test.equal(count(*), 0, 'faults') FROM community_core.verify_audit();

-- modules: none
-- The retention period of a log is set to intervals with a missing or ambiguous unit, such as '5'
-- and '6m', and then to unambiguous ones.
SET search_path = public, community_core;
CREATE TABLE log (id int PRIMARY KEY);
SELECT create_audit_log('log');
SELECT test.fails(format($$SELECT set_option('log', 'keep', %L)$$, keep), '22023', 'unit')
FROM unnest(ARRAY['5', ' 365 ', '1.5', '6m', '18 M']) AS keep;
SELECT set_option('log', 'keep', keep) FROM unnest(ARRAY['5y', '6 mon', 'P6M', '90 days', '10 min', '24:00:00']) AS keep;

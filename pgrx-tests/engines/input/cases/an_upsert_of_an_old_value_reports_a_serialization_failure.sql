-- modules: none
-- Each transaction reads what the other one writes. The failure occurs in the value rule's search.
\ir ../../ddl/session.sql
CREATE TABLE contacts (id int PRIMARY KEY, link text, visits int);
CREATE TABLE totals (visits int);
INSERT INTO contacts VALUES (1, 'javascript:1', 0);
INSERT INTO totals VALUES (0);
SELECT community_core.create_value_rules('contacts', '{"link": "link"}');
SELECT test.dblink_connect('visitor', :'connection');

BEGIN ISOLATION LEVEL SERIALIZABLE;
UPDATE totals SET visits = 1;
SELECT test.dblink_exec('visitor', 'BEGIN ISOLATION LEVEL SERIALIZABLE; UPDATE contacts SET visits = (TABLE totals) + 1; COMMIT');
SELECT test.fails($$INSERT INTO contacts VALUES (1, 'javascript:1', 0) ON CONFLICT (id) DO UPDATE SET link = excluded.link$$, '40001');
ROLLBACK;

-- modules: linkup
-- Three people have a place in a LinkUp. Lowering max_size to 2 is tried before and after the
-- LinkUp is locked, and again after one person declines.
\ir ../../../support/consequences/linkup.sql
UPDATE linkups SET max_size = 5;
UPDATE linkups SET max_size = 3;
SELECT test.fails('UPDATE linkups SET max_size = 2', '23514', '3 people have a place');
SELECT lock_linkup(test.linkup(), 0);
SELECT test.fails('UPDATE linkups SET max_size = 2', '23514', 'at least 3');
SELECT decline_invite(test.invite(3));
UPDATE linkups SET max_size = 2;

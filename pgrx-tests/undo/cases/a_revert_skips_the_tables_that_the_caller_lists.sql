-- modules: none
-- One transaction writes to a truncated table, to one without a primary key, and to one that is dropped since.
\ir ../reverting.sql
CREATE TABLE prices (id int PRIMARY KEY, cents int);
CREATE TABLE "Jobs" (id int PRIMARY KEY);
CREATE TABLE views (price int);
CREATE TABLE events (id int PRIMARY KEY) PARTITION BY LIST (id);
CREATE TABLE events_1 PARTITION OF events DEFAULT;
CREATE TABLE cache (id int PRIMARY KEY);
CREATE SCHEMA mail CREATE TABLE "Jobs" (id int PRIMARY KEY);
INSERT INTO prices VALUES (1, 30);
SELECT audit_tables(tables => '{prices, Jobs, views, events}');
SELECT audit_changes('mail."Jobs"', 'public_audit.audit_log');
CALL mistake('0', 'UPDATE prices SET cents = 3; INSERT INTO "Jobs" VALUES (1); INSERT INTO views VALUES (1);
                   INSERT INTO events_1 VALUES (1); INSERT INTO mail."Jobs" VALUES (1)');
TRUNCATE "Jobs";
DROP TABLE events;

SELECT test.fails(revert('prices', '{partial}'), '55000', $$TRUNCATE.*confirm => ARRAY\['skip public."Jobs"'\]$$);
SELECT test.fails(revert('prices', ARRAY['skip public."Jobs"']), '55000', 'no recorded primary key.*skip public.views');
SELECT test.fails(revert('prices', '{skip job}'), '42P01');
SELECT test.equal(offer, '{inexact public.prices, partial, skip Jobs, skip views}', 'the hint keeps the items') FROM refusal(revert('prices', '{skip Jobs, skip views}'));
SELECT test.equal(lines(revert('prices', '{skip Jobs, skip views, skip events_1, skip mail.Jobs, skip cache}')), 'prices 1 {cents} reverted');
SELECT test.equal(count(*), 1, 'rows of a skipped table') FROM mail."Jobs";

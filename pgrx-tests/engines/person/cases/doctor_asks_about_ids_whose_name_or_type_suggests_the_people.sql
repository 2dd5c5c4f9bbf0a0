-- modules: none
-- slow
-- The schema has no foreign keys, and the people are in shop_user_account. Row-level security hides the votes from their owner.
\ir ../answers.sql
\ir ../../audit/warnings.sql
CREATE TABLE shop_user_account (id int PRIMARY KEY);
CREATE TABLE shops (id int PRIMARY KEY);
CREATE TABLE diaries (id int PRIMARY KEY, user_id int, shop_id int);
CREATE TABLE boards (id int PRIMARY KEY, creator_user_id int);
CREATE TABLE votes (id int PRIMARY KEY, voter_id int, voter_type text, votable_id int, votable_type text);
SELECT audit_tables(), declare_people('shop_user_account');
SELECT test.equal(test.listed(), 'boards:creator_user_id diaries:user_id votes:votable_id or voter_id');

INSERT INTO shop_user_account VALUES (1);
INSERT INTO votes VALUES (1, 1, 'Robot', 1, 'Board'), (2, 1, 'Shop::UserAccount', 1, 'Board');
ALTER TABLE votes ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY of_tenant ON votes USING (current_setting('app.tenant') = 'one');
SELECT test.equal(test.listed(), 'boards:creator_user_id diaries:user_id votes:votable_id or voter_id');
SELECT declare_rows(t, replace(c, 'votable_id or ', ''), 'own') FROM test.lines;
SELECT test.equal(test.listed(), NULL);
SELECT test.equal(string_agg(data ->> 'id', ' '), '2') FROM export_person_of('shop_user_account', '1') WHERE table_name = 'public.votes';

-- With one table of people, user_id is asked about whatever that table is called, unless there is a table of users.
SELECT undeclare_personal_data('diaries', 'user_id');
ALTER TABLE shop_user_account RENAME TO patrons;
SELECT test.equal(test.listed(), 'diaries:user_id');
CREATE TABLE users (id int PRIMARY KEY);
SELECT test.equal(test.listed(), NULL);

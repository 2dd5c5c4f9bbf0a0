-- modules: none
-- No column has a foreign key. The names of other tables resemble those of the columns.
\ir ../../audit/warnings.sql
CREATE TABLE people (id int PRIMARY KEY);
CREATE TABLE identity_provider_user (id int PRIMARY KEY);
CREATE TABLE orders (id int PRIMARY KEY, person_id int);
CREATE TABLE comments (id int PRIMARY KEY, user_id int, telegram_user_id text);
CREATE TABLE items (id int PRIMARY KEY, order_id int);
SELECT audit_tables(), declare_people('people');
SELECT declare_rows('orders', 'person_id', 'own'), declare_rows('comments', 'user_id', 'shared'), declare_rows('comments', 'telegram_user_id', 'personal');
INSERT INTO people VALUES (1);
INSERT INTO orders VALUES (7, 1);
INSERT INTO items VALUES (1, 1), (2, 7);
INSERT INTO comments VALUES (1, 1, 'wren');
UPDATE comments SET telegram_user_id = NULL;
CREATE FUNCTION exported(name text) RETURNS text
RETURN (SELECT string_agg(data ->> 'id', ' ') FROM export_person_of('people', '1') WHERE table_name = 'public.' || name);

-- Only user_id is a person's id whatever the other tables are. This column has the ids of billing_accounts.
CREATE TABLE billing_accounts (id int PRIMARY KEY);
CREATE TABLE invoices (id int PRIMARY KEY, account_id int);
SELECT test.fails($$SELECT declare_rows('invoices', 'account_id', 'own')$$, '22023', 'seems to reference public.billing_accounts');

-- The refusal of items.order_id offers a call for each meaning, after which the answer is accepted.
\set said `psql -qXAt -c "SELECT community_core.declare_rows('items', 'order_id', 'shared')" 2>&1`
BEGIN;
SELECT 'SELECT ' || substring(:'said' FROM 'community_core.declare_parent\(.*?\)') \gexec
SELECT declare_rows('items', 'order_id', 'shared');
SELECT test.equal(exported('items'), '2', 'the items of her order');
ROLLBACK;
SELECT 'SELECT ' || substring(:'said' FROM 'community_core.declare_personal_data\(.*?\)') \gexec
SELECT declare_rows('items', 'order_id', 'shared');
SELECT test.equal(exported('items'), '1', 'the items with her id');

SELECT test.equal(exported('comments'), '1');
SELECT erase_person('people', '1');
SELECT test.equal(count(*), 0, 'entries with her handle') FROM public_audit.audit_log AS entry WHERE entry::text ~ 'wren';

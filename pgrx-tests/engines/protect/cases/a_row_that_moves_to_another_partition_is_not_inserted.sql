-- modules: forum
-- A member closes tickets, which moves them to a partition with another column order. The tickets
-- have protected values, a counter, an address that is older than its rule, and a quota.
SET search_path = forum, public;
CREATE TABLE tickets (id int, state text, views int DEFAULT 0, created date DEFAULT current_date, stage text DEFAULT 'new', price int DEFAULT 0,
    email text, replies int NOT NULL DEFAULT 0, touched int DEFAULT 0, PRIMARY KEY (id, state)) PARTITION BY LIST (state);
CREATE TABLE tickets_open PARTITION OF tickets (CHECK (state IN ('open', 'unused'))) FOR VALUES IN ('open');
CREATE TABLE tickets_ended PARTITION OF tickets FOR VALUES IN ('closed', 'spam') PARTITION BY LIST (state);
CREATE TABLE tickets_closed (touched int, replies int NOT NULL, email text, price int, stage text, created date, views int, state text NOT NULL, id int NOT NULL);
ALTER TABLE tickets_ended ATTACH PARTITION tickets_closed FOR VALUES IN ('closed');
CREATE TABLE answers (ticket_id int, state text, stage text DEFAULT 'new', FOREIGN KEY (ticket_id, state) REFERENCES tickets ON UPDATE CASCADE)
PARTITION BY LIST (state);
CREATE TABLE answers_open PARTITION OF answers FOR VALUES IN ('open');
CREATE TABLE answers_other PARTITION OF answers DEFAULT;
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql SET search_path = '' AS 'BEGIN NEW.touched := 1; RETURN NEW; END';
CREATE TRIGGER touch BEFORE UPDATE OF state ON tickets FOR EACH ROW EXECUTE FUNCTION touch();
INSERT INTO tickets SELECT n, 'open', 500, '2020-01-01', 'seen', 9, 'not an address' FROM generate_series(1, 6) n;
INSERT INTO answers VALUES (1, 'open', 'seen');
SELECT community_core.create_rollup('tickets', 'replies', 'count(*)', 'answers');
SELECT community_core.protect_columns('tickets', maintained => '{views, touched}', server => '{created}', initial => '{stage}', functions => '{"price": "pay(id)"}');
SELECT community_core.protect_columns('answers', initial => '{stage}');
SELECT community_core.create_value_rules('tickets', '{"email": "email"}', quota => 'posts');
GRANT ALL ON tickets TO authenticated;
INSERT INTO auth.users (id) VALUES (test.id(1));
SET community_core.quota_posts = 0;

SELECT test.be(1);
UPDATE tickets SET state = 'closed', views = 7 WHERE id <= 2;
SELECT test.equal(string_agg(tickets::text, ' ' ORDER BY id),
    '(1,closed,500,2020-01-01,seen,9,"not an address",1,1) (2,closed,500,2020-01-01,seen,9,"not an address",0,1)') FROM tickets WHERE id <= 2;
SELECT test.fails($$UPDATE tickets SET state = 'closed', price = 0 WHERE id = 3$$, '42501', 'pay');
SELECT test.fails($$UPDATE tickets SET state = 'closed', email = 'nor this' WHERE id = 3$$, '23514', 'email');
RESET ROLE;
RESET community_core.quota_posts;
SELECT test.be(1);

-- An INSERT beside an UPDATE is still an INSERT, whether or not that UPDATE moves its row.
WITH edited AS (UPDATE tickets SET stage = 'read' WHERE id = 3 RETURNING id) INSERT INTO tickets (id, state, views) SELECT 11, 'closed', 7 FROM edited;
WITH moved AS (UPDATE tickets SET state = 'closed' WHERE id = 3 RETURNING id) INSERT INTO tickets (id, state, views) SELECT 12, 'closed', 7 FROM moved;
SELECT test.fails($$WITH moved AS (UPDATE tickets SET state = 'closed' WHERE id = 4 RETURNING id)
                    INSERT INTO tickets (id, state, stage) SELECT 13, 'closed', 'seen' FROM moved$$, '23514', 'stage');

-- So is one after a move that failed, or that the owner made.
BEGIN;
SELECT test.fails($$UPDATE tickets SET state = 'spam' WHERE id = 4$$, '23514', 'no partition');
INSERT INTO tickets (id, state, views) VALUES (14, 'closed', 7);
SELECT test.fails($$UPDATE tickets SET state = 'closed', id = 1 WHERE id = 4$$, '23505');
RESET ROLE;
UPDATE tickets SET state = 'closed' WHERE id = 5;
SELECT test.be(1);
SELECT test.fails($$INSERT INTO tickets (id, state, stage) VALUES (15, 'closed', 'seen')$$, '23514', 'stage');
COMMIT;
SELECT test.equal(array_agg(views), '{0, 0, 0}') FROM tickets WHERE id > 10;

-- modules: none
-- slow
-- Each round combines random mistakes with random later events. The amounts are 1 or 2, so they are often equal by chance.
-- The model reads no log. It knows what has happened, and from that which items a revert must ask for, and what must hold afterwards.
\ir ../reverting.sql
SET client_min_messages = error;
CREATE TABLE accounts (id int PRIMARY KEY, cents int);
CREATE TABLE vouchers (id serial PRIMARY KEY);
CREATE TABLE items (id int PRIMARY KEY, quantity int);
CREATE TABLE ledger (id serial PRIMARY KEY, delta int);
CREATE TABLE lines (id serial PRIMARY KEY, cents int);
CREATE TABLE projects (id int PRIMARY KEY, last_number int);
CREATE TABLE tickets (number int PRIMARY KEY);
CREATE TABLE comments (id serial PRIMARY KEY, ticket int REFERENCES tickets ON DELETE CASCADE);
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO public.ledger (delta) VALUES (NEW.quantity - OLD.quantity);
    RETURN NULL;
END $$;
CREATE TRIGGER book AFTER UPDATE ON items FOR EACH ROW EXECUTE FUNCTION book();
INSERT INTO accounts VALUES (1, 500), (2, 500);
INSERT INTO items VALUES (1, 0);
INSERT INTO lines (cents) VALUES (1);
INSERT INTO projects VALUES (1, 0);
SELECT audit_tables();

CREATE TABLE test.events (name text, is_mistake boolean, statement text);
INSERT INTO test.events VALUES
    ('transfer', true, 'UPDATE accounts SET cents = cents + %s * (2 * id - 3)'),
    ('purchase', true, 'INSERT INTO vouchers DEFAULT VALUES'),
    ('order', true, 'UPDATE items SET quantity = quantity + %s'),
    ('save', true, 'DELETE FROM lines; INSERT INTO lines (cents) VALUES (%s)'),
    ('import', true, 'UPDATE projects SET last_number = last_number + 2; INSERT INTO tickets SELECT last_number - n FROM projects, generate_series(0, 1) n'),
    ('deposit', false, 'UPDATE accounts SET cents = cents + %s WHERE id = 1'),
    ('redeem', false, 'DELETE FROM vouchers'),
    ('save again', false, 'DELETE FROM lines; INSERT INTO lines (cents) VALUES (%s)'),
    ('comment', false, 'INSERT INTO comments (ticket) SELECT number FROM tickets LIMIT 1'),
    ('backfill', false, 'ALTER TABLE tickets ADD place int; UPDATE tickets SET place = number'),
    ('pause', false, 'ALTER TABLE accounts DISABLE TRIGGER USER; ALTER TABLE accounts ENABLE TRIGGER USER');
CREATE TABLE test.happened (LIKE test.events, amount int);
CREATE TABLE test.reasons (reason text);
CREATE FUNCTION amount(text) RETURNS int LANGUAGE sql RETURN (SELECT amount FROM test.happened WHERE name = $1);
CREATE FUNCTION did(VARIADIC text[]) RETURNS boolean LANGUAGE sql RETURN $1 <@ ARRAY(SELECT name FROM test.happened);

CREATE VIEW reasons (reason, item, is_skippable) AS
SELECT reason, item, is_skippable FROM (VALUES
    ('ledger', did('order'), 'inexact public.ledger', true),
    ('other amount', amount('transfer') <> amount('deposit'), 'partial', false),
    ('equal amount', amount('transfer') = amount('deposit'), 'inexact public.accounts', false),
    ('refund', did('purchase', 'redeem') AND (did('transfer') OR did('order') OR did('save') OR did('import')), 'inexact public.vouchers', true),
    ('rewritten', did('save', 'save again'), 'inexact public.lines', false),
    ('commented', did('import', 'comment'), 'partial', false),
    ('ticket numbers', did('import', 'comment'), 'inexact public.projects', true),
    ('balances', did('import', 'comment', 'transfer'), 'inexact public.accounts', true),
    ('quantities', did('import', 'comment', 'order'), 'inexact public.items', true),
    ('backfill', did('import', 'backfill'), 'inexact public.tickets', false),
    ('pause', did('transfer', 'pause'), 'inexact public.accounts', false)) AS model (reason, applies, item, is_skippable)
WHERE applies;

CREATE FUNCTION asked(confirm text[], OUT items text[], OUT skippable text[]) LANGUAGE sql AS $$
    SELECT coalesce(array_agg(DISTINCT confirm_with) FILTER (WHERE confirm_with IS NOT NULL), '{}'),
           coalesce(array_agg(DISTINCT confirm_with) FILTER (WHERE outcome = 'can be skipped'), '{}')
    FROM revert_changes('public_audit.audit_log', NULL, currval('requests')::text, true, confirm)
$$;

CREATE PROCEDURE play_round() LANGUAGE plpgsql AS $$
DECLARE
    money int := (SELECT sum(cents) FROM accounts);
    ordered int := (SELECT quantity FROM items);
    story text;
    event text;
    preview record;
    skips text[];
BEGIN
    DELETE FROM test.happened;
    INSERT INTO test.happened SELECT *, 1 + pick(2) FROM test.events WHERE pick(10) < 4;
    IF NOT EXISTS (SELECT FROM test.happened WHERE is_mistake) THEN
        RETURN;
    END IF;
    story := string_agg(name || ' ' || amount, ', ') FROM test.happened;

    -- The request has one transaction, or one for each mistake.
    CALL mistake('0', VARIADIC string_to_array(replace(story_of(true), '|', CASE pick(2) WHEN 0 THEN '|' ELSE ';' END), '|'));
    FOREACH event IN ARRAY coalesce(string_to_array(story_of(false), '|'), '{}') LOOP
        EXECUTE event;
        COMMIT;
    END LOOP;

    preview := asked('{}');
    PERFORM test.equal(preview.items, ARRAY(SELECT DISTINCT item FROM reasons ORDER BY 1), story),
            test.equal(preview.skippable, ARRAY(SELECT DISTINCT item FROM reasons WHERE is_skippable ORDER BY 1), story);
    INSERT INTO test.reasons SELECT reason FROM reasons UNION ALL SELECT 'none' WHERE preview.items = '{}';
    IF preview.items <> '{}' THEN
        PERFORM test.fails(undo(), '55000');
    END IF;

    -- The caller skips the ledger and the ticket numbers, and confirms the rest.
    skips := ARRAY(SELECT replace(item, 'inexact', 'skip') FROM unnest(preview.skippable) item WHERE item ~ 'ledger|projects');
    EXECUTE undo(skips || (asked(skips)).items);
    COMMIT;
    PERFORM test.equal(sum(delta)::int, ordered, 'the ledger after ' || story) FROM (SELECT delta FROM ledger UNION ALL SELECT 0) booked;
    PERFORM test.equal(quantity, ordered, story) FROM items;
    PERFORM test.holds(last_number >= ALL (SELECT number FROM tickets), 'unused numbers after ' || story) FROM projects;
    PERFORM test.equal(count(*), did('import', 'comment')::int, 'tickets after ' || story) FROM tickets;
    IF preview.items = '{}' THEN
        PERFORM test.equal(sum(cents), money + coalesce(amount('deposit'), 0), 'the money after ' || story) FROM accounts;
        PERFORM test.equal(count(*), 1, 'lines after ' || story) FROM lines;
        PERFORM test.equal((asked('{}')).items, '{}', 'a second call after ' || story);
    END IF;

    DELETE FROM tickets;
    DELETE FROM vouchers;
    DELETE FROM lines WHERE id < (SELECT max(id) FROM lines);
    COMMIT;
    ALTER TABLE tickets DROP IF EXISTS place;
END $$;
CREATE FUNCTION story_of(mistakes boolean) RETURNS text LANGUAGE sql
RETURN (SELECT string_agg(format(statement, amount), '|' ORDER BY random()) FROM test.happened WHERE is_mistake = mistakes);

SELECT setseed(0.23);
-- Play on until each reason has occurred, and a round without any.
DO $$
BEGIN
    FOR round IN 1 .. 600 LOOP
        EXIT WHEN round > test.short_or_long(25, 400) AND (SELECT count(DISTINCT reason) FROM test.reasons) = 12;
        CALL play_round();
        COMMIT;
    END LOOP;
END $$;
SELECT test.equal(count(DISTINCT reason), 12, 'kinds of rounds') FROM test.reasons;

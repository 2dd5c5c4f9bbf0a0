-- modules: none
-- One trigger charges a wallet for each new payment. Another removes the tags of a draft.
\ir ../reverting.sql
CREATE TABLE wallets (id int PRIMARY KEY, balance int);
CREATE TABLE payments (id int PRIMARY KEY, amount int);
CREATE TABLE posts (id int PRIMARY KEY, state text);
CREATE TABLE tags (post int, tag text);
INSERT INTO wallets VALUES (1, 90);
INSERT INTO payments VALUES (1, 10);
INSERT INTO posts VALUES (1, 'draft');
INSERT INTO tags VALUES (1, 'news');
CREATE FUNCTION charge() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE wallets SET balance = balance - NEW.amount; RETURN NULL; END $$;
CREATE FUNCTION untag() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM tags WHERE post = NEW.id; RETURN NULL; END $$;
CREATE TRIGGER charge AFTER INSERT ON payments FOR EACH ROW EXECUTE FUNCTION charge();
CREATE TRIGGER untag AFTER UPDATE ON posts FOR EACH ROW WHEN (NEW.state = 'draft') EXECUTE FUNCTION untag();
SELECT audit_tables(tables => '{wallets, payments, posts, tags}');

-- Somebody has already taken the refund back, so the trigger would charge the wallet twice.
CALL mistake('0', 'DELETE FROM payments; UPDATE wallets SET balance = 100');
CALL later('1', 'UPDATE wallets SET balance = 90');
SELECT test.fails(undo(), '55000', 'inexact public.wallets');

CALL mistake('0', $$UPDATE posts SET state = 'public'$$);
SELECT test.fails(undo(), '55000', 'inexact public.tags');

CREATE OR REPLACE FUNCTION untag() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE tags SET tag = 'draft'; RETURN NULL; END $$;
SELECT test.fails(undo(), '55000', 'inexact public.tags');

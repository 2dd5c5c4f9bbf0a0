-- modules: none
-- slow
-- A trigger stamps and counts each payment, also while a request of several transactions is reverted.
\ir ../reverting.sql
CREATE TABLE bills (id int PRIMARY KEY, status text, paid_at timestamptz, payments int DEFAULT 0, note text);
CREATE FUNCTION pay() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF NEW.status = 'paid' AND OLD.status IS DISTINCT FROM 'paid' THEN
        NEW.paid_at := now();
        NEW.payments := NEW.payments + 1;
    END IF;
    RETURN NEW;
END $$;
CREATE TRIGGER pay BEFORE INSERT OR UPDATE ON bills FOR EACH ROW EXECUTE FUNCTION pay();
SELECT audit_tables();
\set insert '$$INSERT INTO bills (id, status) VALUES (1, ''paid'')$$'
\set reopen '$$UPDATE bills SET status = ''open''$$'

CALL mistake('0', :insert, :reopen);
SELECT revert('bills') \gexec
SELECT test.equal(count(*), 0, 'bills after an update') FROM bills;

CALL mistake('0', :insert, $$UPDATE bills SET note = 'late'$$, :reopen, $$UPDATE bills SET status = 'paid'$$, :reopen);
SELECT revert('bills') \gexec
SELECT test.equal(count(*), 0, 'bills after several updates') FROM bills;

CALL mistake('0', :insert, 'DELETE FROM bills', $$INSERT INTO bills (id) VALUES (2)$$);
SELECT revert('bills') \gexec
SELECT test.equal(count(*), 0, 'bills after a deletion') FROM bills;

-- Somebody's edit of the same column remains a later change, although the trigger overwrites it.
CALL mistake('0', :insert, :reopen, $$INSERT INTO bills (id) VALUES (2)$$);
CALL later('7', $$UPDATE bills SET paid_at = '2021-06-15' WHERE id = 1$$);
SELECT test.equal(offer, '{partial}') FROM refusal(revert('bills'));
SELECT revert('bills', '{partial}') \gexec
SELECT test.equal(array_agg(id || ' ' || paid_at::date), '{1 2021-06-15}') FROM bills;

-- A bill that remains has other values than before the request, which must be confirmed.
UPDATE bills SET status = 'paid';
CALL mistake('0', $$UPDATE bills SET payments = 10$$, :reopen);
SELECT test.equal(offer, '{inexact public.bills}') FROM refusal(revert('bills'));

-- These triggers stamp and count only a new text, and withdraw the approval after it or after a new picture.
CREATE TABLE posts (id int PRIMARY KEY, body text, approved_by text, uploads int DEFAULT 0, body_changed_at timestamptz, version int DEFAULT 1);
CREATE TABLE pictures (id int PRIMARY KEY, post_id int REFERENCES posts);
CREATE FUNCTION edit() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.approved_by := NULL;
    NEW.body_changed_at := now();
    NEW.version := OLD.version + 1;
    RETURN NEW;
END $$;
CREATE FUNCTION upload() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE public.posts SET uploads = uploads + 1, approved_by = NULL WHERE id = NEW.post_id;
    RETURN NULL;
END $$;
CREATE TRIGGER edit BEFORE UPDATE ON posts FOR EACH ROW WHEN (NEW.body <> OLD.body) EXECUTE FUNCTION edit();
CREATE TRIGGER upload AFTER INSERT ON pictures FOR EACH ROW EXECUTE FUNCTION upload();
SELECT audit_tables();
\set posts '$$INSERT INTO posts (id, body) VALUES (1, ''a''), (2, ''a''); INSERT INTO pictures VALUES (1, 1), (2, 2)$$'

CALL mistake('0', :posts, $$UPDATE posts SET body = 'b'$$, 'DELETE FROM pictures');
SELECT revert('posts') \gexec
SELECT test.equal(count(*), 0, 'posts that nobody has edited') FROM posts;

-- An approval is a later change, although the trigger would put the logged NULL back.
CALL mistake('0', :posts, $$UPDATE posts SET body = 'b'$$);
CALL later('7', $$UPDATE posts SET approved_by = 'ada' WHERE id = 1$$);
SELECT test.equal(offer, '{partial}') FROM refusal(revert('posts'));
SELECT revert('posts', '{partial}') \gexec
SELECT test.equal(array_agg(id || ' ' || approved_by), '{1 ada}') FROM posts;

DELETE FROM pictures;
DELETE FROM posts;
CALL mistake('0', :posts, 'DELETE FROM pictures');
CALL later('7', $$UPDATE posts SET approved_by = 'ada' WHERE id = 1$$);
SELECT test.holds('partial' = ANY (offer), detail) FROM refusal(revert('posts'));
SELECT test.equal(approved_by, 'ada', 'the approval that a restored picture would withdraw') FROM posts WHERE id = 1;

-- modules: founders
-- A member has unread messages from two senders. The member blocks one sender, and later unblocks
-- them.
SET search_path = founders;
INSERT INTO auth.users (id) SELECT test.id(n) FROM generate_series(1, 3) n;
INSERT INTO founder_messages (sender_id, recipient_id, content) VALUES (test.id(2), test.id(1), 'Buy'), (test.id(3), test.id(1), 'Hello');
SELECT test.be(1);
SELECT block_member(test.id(2));
SELECT test.equal(array_agg(content), '{Hello}') FROM inbox();
SELECT test.equal(array_agg(content), '{Buy}', 'the conversation keeps the evidence') FROM inbox(test.id(2));
SELECT test.be(2);
SELECT test.equal(array_agg(is_read), '{f}', 'the sender gets no receipt') FROM inbox();
SELECT test.be(1);
SELECT unblock_member(test.id(2));
SELECT test.equal(count(*), 2, 'messages after unblocking') FROM inbox();

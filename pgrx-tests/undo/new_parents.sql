-- Makes revert_model.sql insert more boards, and give topics to the newest ones, so that a later topic often keeps a board of the request.
CREATE OR REPLACE PROCEDURE before_steps() LANGUAGE sql AS 'INSERT INTO boards SELECT WHERE pick(2) = 0';
CREATE OR REPLACE PROCEDURE after_steps() LANGUAGE sql AS 'INSERT INTO links (board_id) SELECT id FROM boards ORDER BY id DESC LIMIT pick(3)';

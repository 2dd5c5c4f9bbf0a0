-- The application's type lists the states from the hardest to none.
-- slow
\ir ../../../engines/module/ordinary_owner.sql
CREATE TYPE safety_hold_state AS ENUM ('hard_hold', 'soft_hold', 'none');
CREATE TABLE safety_holds (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), user_id uuid NOT NULL, state safety_hold_state NOT NULL);
SELECT community_core.install_module('linkup', 'public');
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
VALUES (test.id(1), '+12025550101', phone_hash('+12025550101', 'pepper'), 'Ada', 'Example', '1990-01-01', true, true, true, true);
INSERT INTO safety_holds (user_id, state, cleared_at) VALUES (test.id(1), 'none', now() - interval '1 day');

UPDATE safety_holds SET state = 'soft_hold';
SELECT test.holds(is_on_hold(test.id(1)), 'a second hold works');
INSERT INTO user_strikes (user_id, strike_type, points, window_start, window_end) VALUES (test.id(1), 'no_show', 9, now(), now() + interval '30 days');
SELECT test.equal(state::text, 'hard_hold', 'strikes harden it') FROM safety_holds;
UPDATE safety_holds SET cleared_at = now();
SELECT test.equal(state::text, 'none', 'a cleared hold has one state') FROM safety_holds;
ROLLBACK;

/* Ways to tamper with the log of tampering.rs, whose triggers are off meanwhile. A heading says what is done and which
   faults are found, each as its kind, its number in the chain, and the entry. */

-- an entry is changed: changed 4 4
UPDATE log SET note = 'x' WHERE id = 4;
-- an empty text takes the place of NULL: changed 4 4
UPDATE log SET more = '' WHERE id = 4;
-- an entry is deleted: missing 5 5
DELETE FROM log WHERE id = 5;
-- an entry is added in silence: unsealed - 5000
INSERT INTO log VALUES (5000, 'n5');
-- an entry gets another key: missing 5 5, unsealed - 5000
UPDATE log SET id = 5000 WHERE id = 5;
-- an entry is deleted and its seal names none: missing 5 -
DELETE FROM log WHERE id = 5;
UPDATE log_seal SET entry = NULL WHERE entry = 5;
-- a default takes the place of NULL: changed 4 4
ALTER TABLE log ALTER more SET DEFAULT 'approved';
UPDATE log SET more = DEFAULT WHERE id = 4;
-- an entry is there twice: unsealed - 4
ALTER TABLE log DROP CONSTRAINT log_pkey;
INSERT INTO log SELECT * FROM log WHERE id = 4;
-- a copy of one entry takes the place of another: missing 5 5, unsealed - 4
ALTER TABLE log DROP CONSTRAINT log_pkey;
INSERT INTO log SELECT * FROM log WHERE id = 4;
DELETE FROM log WHERE id = 5;
-- a child of the log has a copy of an entry: protection - -, unsealed - 4
CREATE TABLE child () INHERITS (log);
INSERT INTO child SELECT * FROM log WHERE id = 4;
-- two seals change places: broken link 4 6, broken link 6 4
ALTER TABLE log_seal DROP CONSTRAINT log_seal_pkey;
UPDATE log_seal SET sequence = 10 - sequence WHERE sequence IN (4, 6);
-- two seals exchange their entries: changed 4 5, changed 5 4
UPDATE log_seal SET entry = 9 - entry WHERE entry IN (4, 5);
-- the latest entries go with their seals: truncated 9 -
DELETE FROM log_seal WHERE entry IN (8, 9);
DELETE FROM log WHERE id IN (8, 9);
-- a hash is replaced: broken link 4 4
UPDATE log_seal SET hash = sha256('x') WHERE sequence = 4;
-- a digest is replaced: broken link 4 4, changed 4 4
UPDATE log_seal SET digest = sha256('x') WHERE sequence = 4;
-- an entry is made older than it is: broken link 4 4, invented time 4 4
UPDATE log_seal SET written_at = written_at - interval '1 day' WHERE sequence = 4;
-- the hash of a head is replaced: broken head 10 -
UPDATE log_head SET hash = sha256('x');
-- a head is set back: broken head 10 -
UPDATE log_head SET size = 9;
-- a head is gone: missing head 10 -
DELETE FROM log_head;
-- a seal is gone: missing seal 5 -, unsealed - 5
DELETE FROM log_seal WHERE sequence = 5;
-- a seal is there twice: broken head 11 -, broken link 11 9
INSERT INTO log_seal SELECT chain, 11, entry, written_at, digest, hash, personal, erasure FROM log_seal WHERE sequence = 10;
-- a person is erased without an order: erased 4 4
UPDATE log_seal s SET personal = jsonb_build_array(jsonb_build_object('column', 'person', 'commitment',
    encode(sha256(decode(personal -> 0 ->> 'salt', 'hex') || uuid_send(l.person)), 'hex')))
FROM log l WHERE l.id = s.entry AND s.sequence = 4;
UPDATE log SET person = NULL WHERE id = 4;
-- an order to erase is changed: changed 8 -, erased 1 1, erased 2 2
UPDATE log_seal SET erasure = (erasure::jsonb #- '{erased,2}')::json WHERE sequence = 8;
-- an order to erase is gone: missing seal 8 -, erased 1 1, erased 2 2
DELETE FROM log_seal WHERE sequence = 8;
-- the salt of a personal value is replaced: changed 4 4
UPDATE log_seal SET personal = jsonb_set(personal, '{0,salt}', '"00"') WHERE sequence = 4;
-- an erased value is put back: changed 1 1
UPDATE log SET person = gen_random_uuid() WHERE id = 1;
-- a later column is filled in: changed 4 4
ALTER TABLE log ADD COLUMN approved_by text;
UPDATE log SET approved_by = 'Bob' WHERE id = 4;
-- a value of a later column is made the default: changed 4 4
ALTER TABLE log ADD COLUMN approved_by text;
UPDATE log SET approved_by = 'Bob' WHERE id = 4;
ALTER TABLE log ALTER approved_by SET DEFAULT 'Bob';
-- a column gives each entry a value without a note: shape - -
ALTER TABLE log ADD COLUMN approved_by text DEFAULT 'Bob';
-- the same bytes get another type: changed 1 1, changed 2 2, changed 3 3, changed 4 4, changed 5 5, changed 6 6, changed 7 7, changed 9 8, changed 10 9
ALTER TABLE log ALTER note TYPE bytea USING textsend(note);
-- a column is renamed: changed 1 1, changed 2 2, changed 3 3, changed 4 4, changed 5 5, changed 6 6, changed 7 7, changed 9 8, changed 10 9
ALTER TABLE log RENAME note TO remark;
-- the log has a child with entries of its own: protection - -, unsealed - 5000
CREATE TABLE child () INHERITS (log);
INSERT INTO child VALUES (5000, 'n5');
-- the log has a parent: protection - -
CREATE TABLE parent (note text);
ALTER TABLE log INHERIT parent;
-- a rule changes entries: protection - -
CREATE RULE other AS ON INSERT TO log WHERE new.id = 5 DO INSTEAD NOTHING;
-- a trigger changes entries: protection - -
CREATE FUNCTION other() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
CREATE TRIGGER other BEFORE INSERT ON log FOR EACH ROW EXECUTE FUNCTION other();
-- a trigger changes seals: protection - -
CREATE FUNCTION other() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
CREATE TRIGGER other BEFORE INSERT ON log_seal FOR EACH ROW EXECUTE FUNCTION other();
-- a trigger is dropped: protection - -
DROP TRIGGER audit_append_only ON log;
-- every trigger of the log is dropped: protection - -, protection - -, protection - -
DROP TRIGGER audit_append ON log;
DROP TRIGGER audit_append_only ON log;
DROP TRIGGER audit_time ON log;
-- the seals are not protected: protection - -
DROP TRIGGER audit_protect ON log_seal;
-- a trigger never fires: protection - -
DROP TRIGGER audit_protect ON log_head;
CREATE TRIGGER audit_protect BEFORE DELETE OR UPDATE OR TRUNCATE ON log_head FOR EACH STATEMENT WHEN (false)
    EXECUTE FUNCTION community_core.audit_protect('{}');
-- a trigger refuses fewer events: protection - -
DO $$ BEGIN
    EXECUTE (SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), 'DELETE OR ', '')
             FROM pg_trigger WHERE tgname = 'audit_append_only');
END $$;
-- a trigger calls another function: protection - -
CREATE FUNCTION audit_append_only() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
DO $$ BEGIN
    EXECUTE (SELECT replace(replace(pg_get_triggerdef(oid), 'CREATE', 'CREATE OR REPLACE'), 'community_core.', 'public.')
             FROM pg_trigger WHERE tgname = 'audit_append_only');
END $$;

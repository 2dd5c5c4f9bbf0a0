-- Keeps members from taking over a deleted event or bounty by its id. 05_reused_ids.sql has the
-- rule.

CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON events FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('event');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON bounties FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('bounty');

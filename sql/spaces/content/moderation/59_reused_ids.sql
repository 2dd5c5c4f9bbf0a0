-- Keeps members from taking over deleted content by its id. 05_reused_ids.sql has the rule.

CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON posts FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('post', 'question', 'post_tag');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON answers FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('answer');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON comments FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('comment');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON workshops FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('workshop');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON direct_message_messages FOR EACH ROW
    EXECUTE FUNCTION @private@.refuse_reused_id('message');

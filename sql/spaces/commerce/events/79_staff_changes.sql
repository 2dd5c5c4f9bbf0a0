-- Logs the changes that staff make to the parts of an event, and to other people's tickets and
-- bounties. 59_staff_changes.sql has the trigger function, and explains the conditions.

CREATE OR REPLACE TRIGGER event_ticket_types_record_staff_change
    AFTER INSERT OR DELETE OR UPDATE OF name, description, price, capacity ON event_ticket_types
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('ticket_type');
CREATE OR REPLACE TRIGGER event_coupons_record_staff_change
    AFTER INSERT OR DELETE OR UPDATE OF max_redemptions, expires_at ON event_coupons
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('coupon');
CREATE OR REPLACE TRIGGER event_access_record_staff_change
    AFTER UPDATE ON event_access
    FOR EACH ROW
    EXECUTE FUNCTION @private@.record_staff_change('event_access', 'meeting_link', 'recording_url');
-- A payment is no action of staff. Neither is the end of a lapsed reservation, which the next
-- booking of any member causes.
CREATE OR REPLACE TRIGGER event_tickets_record_staff_change
    AFTER UPDATE OF status, ticket_type, attended, checked_in_at ON event_tickets
    FOR EACH ROW WHEN ((NEW.profile_id = auth.uid()) IS NOT TRUE
                       AND NEW.payment_id IS NOT DISTINCT FROM OLD.payment_id
                       AND (NEW.status = 'cancelled' AND OLD.reserved_until <= now()) IS NOT TRUE)
    EXECUTE FUNCTION @private@.record_staff_change('ticket', 'profile_id', 'payment_id', 'qr_code');
-- bounties_record_dispute logs the release of a disputed bounty.
CREATE OR REPLACE TRIGGER bounties_record_staff_change
    AFTER UPDATE OF status ON bounties
    FOR EACH ROW WHEN (OLD.status = 'funded' AND NEW.status = 'released'
                       AND (NEW.sponsor_id = auth.uid()) IS NOT TRUE)
    EXECUTE FUNCTION @private@.record_staff_change('bounty');

-- When a ticket is anonymized, its former holder's notifications about the event are deleted.

CREATE OR REPLACE TRIGGER event_tickets_forget_attendance
    AFTER UPDATE OF profile_id ON event_tickets FOR EACH ROW
    WHEN (OLD.profile_id IS NOT NULL AND NEW.profile_id IS NULL)
    EXECUTE FUNCTION forget_attendance('event_id');

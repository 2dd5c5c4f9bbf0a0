-- A ticket that loses its holder takes the holder's notifications of the event along.

CREATE OR REPLACE TRIGGER event_tickets_forget_attendance
    AFTER UPDATE OF profile_id ON event_tickets FOR EACH ROW WHEN (OLD.profile_id IS NOT NULL AND NEW.profile_id IS NULL)
    EXECUTE FUNCTION forget_attendance('event_id');

-- Keeps new amounts below a trillion, so that adding a fee cannot overflow numeric(20,4). A CHECK
-- would also refuse every change of a stored row above the limit, such as cancelling that pledge.

CREATE OR REPLACE FUNCTION @private@.refuse_huge_amount() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF to_jsonb(NEW) -> TG_ARGV[0] = to_jsonb(OLD) -> TG_ARGV[0] THEN
        RETURN NULL;
    END IF;
    RAISE EXCEPTION 'column "%" of % must be less than 1000000000000', TG_ARGV[0], TG_RELID::regclass
        USING ERRCODE = 'check_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = TG_ARGV[0],
              HINT = 'Give a smaller amount.';
END;
$$;
COMMENT ON FUNCTION @private@.refuse_huge_amount() IS
    'Trigger: refuses (23514) a new or changed amount, which its WHEN condition has found too large. Argument: the column.';

-- These are AFTER triggers, so that an upsert of an existing row passes.
CREATE OR REPLACE TRIGGER pledges_limit_amount
    AFTER INSERT ON pledges FOR EACH ROW WHEN (NEW.amount >= 1e12)
    EXECUTE FUNCTION @private@.refuse_huge_amount('amount');
CREATE OR REPLACE TRIGGER bounties_limit_amount
    AFTER INSERT ON bounties FOR EACH ROW WHEN (NEW.amount >= 1e12)
    EXECUTE FUNCTION @private@.refuse_huge_amount('amount');
CREATE OR REPLACE TRIGGER events_limit_price
    AFTER INSERT OR UPDATE OF price ON events FOR EACH ROW WHEN (NEW.price >= 1e12)
    EXECUTE FUNCTION @private@.refuse_huge_amount('price');
CREATE OR REPLACE TRIGGER event_ticket_types_limit_price
    AFTER INSERT OR UPDATE OF price ON event_ticket_types FOR EACH ROW WHEN (NEW.price >= 1e12)
    EXECUTE FUNCTION @private@.refuse_huge_amount('price');
-- The refund of a donation and the payout of a bounty only repeat a stored amount.
CREATE OR REPLACE TRIGGER donations_limit_amount
    AFTER INSERT ON donations FOR EACH ROW WHEN (NEW.amount >= 1e12 AND NEW.refund_of IS NULL)
    EXECUTE FUNCTION @private@.refuse_huge_amount('amount');
CREATE OR REPLACE TRIGGER payout_jobs_limit_amount
    AFTER INSERT ON payout_jobs FOR EACH ROW
    WHEN (NEW.amount >= 1e12 AND NOT starts_with(NEW.idempotency_key, 'bounty:'))
    EXECUTE FUNCTION @private@.refuse_huge_amount('amount');

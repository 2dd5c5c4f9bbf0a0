//! Claims about a server that saves whole financial rows.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    #[pg_test]
    fn the_server_upserts_settled_rows_with_times_in_milliseconds() {
        let place = space("public");
        let author = member(&place, "member");
        let (question, account) = (question(&place, &author), account(&author, "verified"));
        let (donation, method) = (paid(&author, &place, "5"), method(&author));
        run_as(As::Service, &format!("INSERT INTO spaces.bounties (target_type, target_id, sponsor_id, amount, currency, expires_at)
                 VALUES ('question', '{question}', '{author}', 5, 'USD', now() + '1 day');
                 SELECT spaces.fund_bounty(id, 'pi_1') FROM spaces.bounties;
                 SELECT spaces.enqueue_payout('key', '{account}', 5, 'USD');
                 SELECT spaces.finish_payout_job(id, attempts, 'po_1') FROM spaces.claim_payout_jobs(1);
                 INSERT INTO spaces.donations (refund_of, amount, currency) VALUES ('{donation}', 5, 'USD');
                 INSERT INTO spaces.pledges (profile_id, target_type, target_id, interval, amount, currency, payment_method_id)
                 VALUES ('{author}', 'space', '{place}', 'month', 5, 'USD', '{method}');
                 UPDATE spaces.pledges SET period = 2 WHERE profile_id = '{author}'"));
        for table in ["bounties", "payout_jobs", "donations", "pledges"] {
            let every_column = text(&format!("SELECT string_agg(format(CASE atttypid WHEN 'timestamptz'::regtype
                     THEN '%1$I = date_trunc(''milliseconds'', excluded.%1$I)' ELSE '%1$I = excluded.%1$I' END, attname), ', ')
                 FROM pg_attribute WHERE attrelid = 'spaces.{table}'::regclass AND attnum > 0"));
            run_as(
                As::Service,
                &format!(
                    "INSERT INTO spaces.{table} SELECT * FROM spaces.{table} ON CONFLICT (id) DO UPDATE SET {every_column}"
                ),
            );
        }
    }
}

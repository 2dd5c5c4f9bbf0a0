//! Claims about each way to erase a person, and about the data that stays as evidence.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    fn assert_erased(member: &Member) {
        be(As::Owner);
        let id = &member.id;
        assert_eq!(
            count(&format!("linkup.users WHERE phone_e164 = 'deleted:{id}'")),
            "1"
        );
        let feedback =
            format!("linkup.linkup_outcomes WHERE user_id = '{id}' AND feedback IS NOT NULL");
        assert_eq!(count(&feedback), "0");
    }

    #[pg_test]
    fn a_person_with_a_row_in_every_table_can_leave() {
        let ada = member_of_every_table();
        run_as(
            ada.signed_in(),
            &format!("SELECT linkup.delete_user('{}')", ada.id),
        );
        assert_erased(&ada);
    }

    #[pg_test]
    fn the_service_deletes_a_person_with_a_row_in_every_table() {
        let ada = member_of_every_table();
        let call = format!("SELECT linkup.delete_user('{}')", ada.id);
        assert_eq!(outcome(As::Service, &call), "1");
        run_as(
            As::Service,
            &format!(
                "UPDATE linkup.users SET state = 'deleted' WHERE id = '{}'",
                ada.id
            ),
        );
        assert_erased(&ada);
    }

    #[pg_test]
    fn an_auth_admin_deletes_a_person_with_a_row_in_every_table() {
        let ada = member_of_every_table();
        // A view lends the table's privileges without a change to catalog rows that other tests use.
        run(&format!(
            "CREATE ROLE linkup_auth_admin;
             CREATE TEMP VIEW accounts AS SELECT id FROM auth.users;
             GRANT SELECT, DELETE ON accounts TO linkup_auth_admin;
             SET LOCAL ROLE linkup_auth_admin;
             DELETE FROM accounts WHERE id = '{}'",
            ada.account
        ));
        assert_erased(&ada);
    }

    fn tables_with(pattern: &str) -> String {
        text(&format!(
            "SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class
             WHERE CASE WHEN relnamespace = 'linkup'::regnamespace AND relkind = 'r'
                   THEN table_to_xml(oid, true, false, '')::text ~* '{pattern}' END"
        ))
    }

    #[pg_test]
    fn former_numbers_and_the_name_in_own_reports_are_erased() {
        let (id, other) = (registered().id, registered().id);
        run(&format!(
            r#"SELECT linkup.ingest_sms('early{id}', '+14155557001', '+15005550199', NULL, NULL, NULL);
             UPDATE linkup.users SET phone_e164 = '+14155557001', first_name = 'Zoë', last_name = 'Quill (\' WHERE id = '{id}';
             SELECT linkup.ingest_sms('late{id}', '+14155557001', '+15005550199', NULL, NULL, NULL);
             UPDATE linkup.users SET phone_e164 = '+14155557002' WHERE id = '{id}';
             INSERT INTO linkup.safety_reports (reporter_user_id, reported_user_id, report_type, details) VALUES ('{id}', '{other}', 'rude',
                 '{{"a": [14155557001, -1.5, null], "text": "A \"threat\":\nzoë Quill (\\, (415) 555-7002"}}');
             SELECT linkup.delete_user('{id}')"#
        ));
        assert_eq!(tables_with("415555700[12]|zoë|quill"), "");
        let report = format!(
            "SELECT details::text FROM linkup.safety_reports WHERE reporter_user_id = '{id}'"
        );
        assert_eq!(
            text(&report),
            r#"{"a": ["[deleted]", -1.5, null], "text": "A \"threat\":\n[deleted] [deleted], [deleted]"}"#
        );
    }

    #[pg_test]
    fn the_phone_hash_of_a_struck_person_leaves_after_12_months() {
        let id = member_of_every_table().id;
        let hash = text(&format!(
            "SELECT phone_hash FROM linkup.users WHERE id = '{id}'"
        ));
        run(&format!(
            "UPDATE linkup.safety_reports SET reporter_phone_hash = '{hash}' WHERE reporter_user_id = '{id}';
             SELECT linkup.delete_user('{id}')"));
        for (months, tables) in [(11, "safety_reports users"), (13, "")] {
            run(&format!(
                "UPDATE linkup.users SET deleted_at = now() - interval '{months} months' WHERE id = '{id}';
                 SELECT community_core.apply_retention_batch('linkup.users', 'anonymize_deleted_at', 100, now(), gen_random_uuid())"));
            assert_eq!(tables_with(&hash), tables);
        }
    }
}

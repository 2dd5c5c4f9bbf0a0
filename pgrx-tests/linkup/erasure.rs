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
}

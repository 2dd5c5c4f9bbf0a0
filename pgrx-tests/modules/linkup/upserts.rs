//! Claims about the service's upserts of rows that have left their initial state.

#[pgrx::pg_schema]
mod tests {
    use super::super::*;
    use pgrx::prelude::*;

    /// Returns an upsert of every column of the matching rows, with the changes of a JSON object.
    fn upsert(table: &str, condition: &str, changes: &str) -> String {
        let set = text(&format!(
            "SELECT string_agg(format('%1$I = excluded.%1$I', attname), ', ') FROM pg_attribute
             WHERE attrelid = 'linkup.{table}'::regclass AND attnum > 0 AND NOT attisdropped"
        ));
        format!(
            "INSERT INTO linkup.{table} SELECT (jsonb_populate_record(t, '{changes}')).* FROM linkup.{table} t
             WHERE {condition} ON CONFLICT (id) DO UPDATE SET {set}")
    }

    #[pg_test]
    fn the_service_upserts_rows_that_it_could_not_insert_anew() {
        let id = member_of_every_table().id;
        run(&format!(
            "UPDATE linkup.regions SET state = 'closed' WHERE id = (SELECT region_id FROM linkup.users WHERE id = '{id}')"
        ));
        let suspend = upsert(
            "users",
            &format!("id = '{id}'"),
            r#"{"state": "suspended"}"#,
        );
        run_as(As::Service, &suspend);
        for (table, column, changes) in [
            ("users", "id", r#"{"first_name": "Grace"}"#),
            ("profiles", "user_id", r#"{"state": "complete_mvp"}"#),
            ("region_memberships", "user_id", "{}"),
            ("linkups", "initiator_user_id", r#"{"venue": {}}"#),
            (
                "linkup_invites",
                "invited_user_id",
                r#"{"selected_option": "A"}"#,
            ),
            ("linkup_participants", "user_id", r#"{"status": "no_show"}"#),
        ] {
            let own = format!("{column} = '{id}'");
            let rows = |changes: &str| {
                text(&format!(
                    "SELECT jsonb_agg(to_jsonb(t) || '{changes}' ORDER BY id)::text FROM linkup.{table} t WHERE {own}"
                ))
            };
            let before = rows("{}");
            run_as(As::Service, &upsert(table, &own, "{}"));
            assert_eq!(rows("{}"), before, "{table}");
            run_as(As::Service, &upsert(table, &own, changes));
            assert_eq!(rows("{}"), rows(changes), "{table}");
        }
    }

    #[pg_test]
    fn an_upsert_skips_no_rule_of_states_or_admission() {
        let ada = member_of_every_table();
        let own = format!("user_id = '{}'", ada.id);
        let copy = format!(r#"{{"id": "{0}", "user_id": "{0}"}}"#, registered().id);
        assert_eq!(
            outcome(As::Service, &upsert("profiles", &own, &copy)),
            "23514"
        );
        let set = |status: &str| {
            upsert(
                "linkup_participants",
                &own,
                &format!(r#"{{"status": "{status}"}}"#),
            )
        };
        run_as(As::Service, &set("canceled"));
        assert_eq!(outcome(As::Service, &set("confirmed")), "23514", "blocked");
    }

    #[pg_test]
    fn an_invite_that_is_not_inserted_does_not_write_its_linkup() {
        let region = region();
        let linkup = draft(&member(&region), &region, (2, 4), "NULL");
        let invite = invite(&linkup, &member(&region));
        let version = format!("SELECT ctid::text FROM linkup.linkups WHERE id = '{linkup}'");
        let before = text(&version);
        run_as(
            As::Service,
            &format!(
                "INSERT INTO linkup.linkup_invites SELECT * FROM linkup.linkup_invites WHERE id = '{invite}' ON CONFLICT DO NOTHING"
            ),
        );
        assert_eq!(text(&version), before);
    }
}

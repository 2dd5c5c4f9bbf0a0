//! Claims about who belongs to an organization, and as what.

#[pgrx::pg_schema]
mod tests {
    use crate::claims::modules::tenancy::{by, count, done, refused, run, value, world};
    use crate::claims::support::request::{As, person, run_as, text_as};
    use pgrx::prelude::*;

    fn role_of(person: &str) -> String {
        value(&format!(
            "SELECT role || ' of ' || coalesce(organization_id::text, 'nothing')
             FROM tenancy.profiles WHERE id = '{person}'"
        ))
    }

    fn invite(admin: &str, person: &str, role: &str) -> String {
        let email = value(&format!(
            "SELECT email FROM auth.users WHERE id = '{person}'"
        ));
        done(
            admin,
            &format!("SELECT tenancy.invite_member('{email}', '{role}')"),
        );
        value(&format!(
            "SELECT id::text FROM tenancy.organization_invitations WHERE email = '{email}'"
        ))
    }

    #[pg_test]
    fn nobody_makes_himself_admin_or_moves_to_another_organization() {
        let w = world();
        for change in [
            format!("role = 'admin' WHERE id = '{}'", w.a.member),
            format!("organization_id = '{}' WHERE id = '{}'", w.b.id, w.a.member),
        ] {
            let update = format!("UPDATE tenancy.profiles SET {change}");
            for person in [&w.a.member, &w.a.admin] {
                assert_eq!(refused(person, &update), "42501", "{update}");
            }
        }
        done(
            &w.a.member,
            "UPDATE tenancy.profiles SET email = 'x@x.test', created_at = '2001-01-01'",
        );
        let kept = "SELECT FROM tenancy.profiles WHERE email = 'x@x.test' OR created_at < now()";
        assert_eq!(count(kept), 0);
        let make = format!("SELECT tenancy.set_member_role('{}', 'admin')", w.a.member);
        for person in [&w.a.member, &w.loner, &w.b.member] {
            assert_eq!(refused(person, &make), "42501");
        }
        let join = format!(
            "INSERT INTO tenancy.profiles (id, email, organization_id, role)
             VALUES ('{}', 'x@x.test', '{}', 'admin')",
            w.loner, w.a.id
        );
        assert_eq!(
            refused(&w.loner, &join),
            "23514",
            "a profile starts without"
        );
        assert_eq!(refused(&w.a.admin, &join), "42501");
        assert_eq!(role_of(&w.a.member), format!("member of {}", w.a.id));
    }

    #[pg_test]
    fn an_admin_changes_roles_in_his_own_organization_only() {
        let w = world();
        let promote = |person: &str| format!("SELECT tenancy.set_member_role('{person}', 'admin')");
        done(&w.a.admin, &promote(&w.a.member));
        assert_eq!(role_of(&w.a.member), format!("admin of {}", w.a.id));
        let (theirs, nobody) = (
            by(&w.a.admin, &promote(&w.b.member)),
            by(&w.a.admin, &promote("00000000-0000-4000-8000-0000000000ff")),
        );
        assert_eq!(
            (theirs.state.as_str(), nobody.state.as_str()),
            ("42501", "42501")
        );
        assert_eq!(
            theirs.message.replace(&w.b.member, "…"),
            nobody
                .message
                .replace("00000000-0000-4000-8000-0000000000ff", "…"),
            "a person of another organization and nobody at all look the same"
        );
        assert_eq!(refused(&w.a.admin, &promote(&w.loner)), "42501");
        let king = format!("SELECT tenancy.set_member_role('{}', 'king')", w.a.member);
        assert_eq!(refused(&w.a.admin, &king), "23514");
    }

    #[pg_test]
    fn the_last_admin_cannot_leave_or_be_demoted_or_be_deleted() {
        let w = world();
        let admin = &w.a.admin;
        for sql in [
            format!("SELECT tenancy.set_member_role('{admin}', 'member')"),
            format!("SELECT tenancy.remove_member('{admin}')"),
        ] {
            let outcome = by(admin, &sql);
            assert_eq!(outcome.state, "23514", "{sql}: {}", outcome.message);
            assert!(outcome.message.ends_with("must keep an admin"));
        }
        for sql in [
            format!("DELETE FROM tenancy.profiles WHERE id = '{admin}'"),
            format!("UPDATE tenancy.profiles SET role = 'member' WHERE id = '{admin}'"),
            format!("UPDATE tenancy.profiles SET organization_id = NULL WHERE id = '{admin}'"),
            format!(
                "UPDATE tenancy.profiles SET organization_id = '{}' WHERE id = '{admin}'",
                w.b.id
            ),
            format!("DELETE FROM auth.users WHERE id = '{admin}'"),
        ] {
            let outcome = super::super::attempt("service_role", "", &sql);
            assert_eq!(outcome.state, "23514", "{sql}: {}", outcome.message);
        }
    }

    #[pg_test]
    fn an_admin_leaves_once_another_is_there_and_a_swap_in_one_statement_is_fine() {
        let w = world();
        run(&format!(
            "UPDATE tenancy.profiles SET role = CASE role WHEN 'admin' THEN 'member' ELSE 'admin' END
             WHERE organization_id = '{}'",
            w.a.id
        ));
        done(
            &w.a.member,
            &format!("SELECT tenancy.set_member_role('{}', 'admin')", w.a.admin),
        );
        done(
            &w.a.admin,
            &format!("SELECT tenancy.remove_member('{}')", w.a.admin),
        );
        assert_eq!(role_of(&w.a.admin), "member of nothing");
        assert_eq!(done(&w.a.admin, "SELECT FROM tenancy.customers"), 0);
        assert_eq!(
            count("SELECT FROM community_core.verify_counters('tenancy.organizations')"),
            0
        );
    }

    #[pg_test]
    fn a_member_leaves_and_removes_nobody_else() {
        let w = world();
        let remove = |person: &str| format!("SELECT tenancy.remove_member('{person}')");
        assert_eq!(refused(&w.a.member, &remove(&w.a.admin)), "42501");
        assert_eq!(refused(&w.a.admin, &remove(&w.b.member)), "42501");
        assert_eq!(refused(&w.loner, &remove(&w.loner)), "42501");
        done(&w.a.member, &remove(&w.a.member));
        done(&w.b.admin, &remove(&w.b.member));
        for person in [&w.a.member, &w.b.member] {
            assert_eq!(role_of(person), "member of nothing");
        }
    }

    #[pg_test]
    fn an_organization_is_deleted_with_its_last_admin_in_it() {
        let w = world();
        run(&format!(
            "DELETE FROM tenancy.organizations WHERE id = '{}'",
            w.a.id
        ));
        assert_eq!(role_of(&w.a.admin), "member of nothing");
        assert_eq!(
            refused(&w.a.admin, "SELECT tenancy.invite_member('x@x.test')"),
            "42501"
        );
    }

    #[pg_test]
    fn an_invitation_is_accepted_once_and_by_the_invited_address_alone() {
        let w = world();
        let id = invite(&w.a.admin, &w.loner, "member");
        let accept = format!("SELECT tenancy.accept_invitation('{id}')");
        let nothing = "SELECT tenancy.accept_invitation('00000000-0000-4000-8000-0000000000ff')";
        let (others, none) = (by(&w.b.member, &accept), by(&w.b.member, nothing));
        assert_eq!(
            (others.state.as_str(), none.state.as_str()),
            ("42501", "42501")
        );
        assert_eq!(
            others.message.replace(&id, "…"),
            none.message
                .replace("00000000-0000-4000-8000-0000000000ff", "…")
        );
        done(&w.loner, &accept);
        assert_eq!(role_of(&w.loner), format!("member of {}", w.a.id));
        assert_eq!(refused(&w.loner, &accept), "23514");
        done(
            &w.loner,
            &format!("SELECT tenancy.remove_member('{}')", w.loner),
        );
        assert_eq!(refused(&w.loner, &accept), "23514", "also after leaving");
    }

    #[pg_test]
    fn an_expired_invitation_is_refused_until_it_is_renewed() {
        let w = world();
        let id = invite(&w.a.admin, &w.loner, "member");
        run(&format!(
            "UPDATE tenancy.organization_invitations SET expires_at = now() WHERE id = '{id}'"
        ));
        let accept = format!("SELECT tenancy.accept_invitation('{id}')");
        let outcome = by(&w.loner, &accept);
        assert_eq!(outcome.state, "23514");
        assert!(outcome.message.contains("expired"), "{}", outcome.message);
        assert_eq!(
            invite(&w.a.admin, &w.loner, "admin"),
            id,
            "renewed, not doubled"
        );
        done(&w.loner, &accept);
        assert_eq!(role_of(&w.loner), format!("admin of {}", w.a.id));
    }

    #[pg_test]
    fn a_person_of_two_organizations_works_in_one_at_a_time_with_the_role_from_there() {
        let w = world();
        let person = &w.b.admin;
        let id = invite(&w.a.admin, person, "member");
        let mine = format!(
            "SELECT FROM tenancy.my_invitations() WHERE organization_name = 'a' AND role = 'member' AND invitation_id = '{id}'"
        );
        assert_eq!(done(person, &mine), 1);
        done(person, &format!("SELECT tenancy.accept_invitation('{id}')"));
        assert_eq!(role_of(person), format!("admin of {}", w.b.id));
        assert_eq!(done(person, "SELECT FROM tenancy.organizations"), 2);
        let switch = |to: &str| format!("SELECT tenancy.switch_organization('{to}')");
        done(person, &switch(&w.a.id));
        assert_eq!(role_of(person), format!("member of {}", w.a.id));
        let customers = format!(
            "SELECT FROM tenancy.customers WHERE id = '{}'",
            w.a.customer
        );
        assert_eq!(done(person, &customers), 1);
        assert_eq!(done(person, "SELECT FROM tenancy.customers"), 1);
        let leave = format!("SELECT tenancy.remove_member('{person}', '{}')", w.a.id);
        done(person, &leave);
        assert_eq!(role_of(person), "member of nothing");
        assert_eq!(refused(person, &switch(&w.a.id)), "42501");
    }

    #[pg_test]
    fn a_new_account_founds_an_organization_hands_it_over_and_another_closes_it() {
        let w = world();
        let (founder, heir) = (&w.loner, &w.a.member);
        done(
            founder,
            "SELECT tenancy.create_organization('Mine', 'mine')",
        );
        let id = value("SELECT id::text FROM tenancy.organizations WHERE slug = 'mine'");
        assert_eq!(role_of(founder), format!("admin of {id}"));
        let invitation = invite(founder, heir, "member");
        done(
            heir,
            &format!("SELECT tenancy.accept_invitation('{invitation}')"),
        );
        done(
            founder,
            &format!("SELECT tenancy.hand_over_organization('{heir}')"),
        );
        assert_eq!(role_of(founder), format!("member of {id}"));
        let close = "SELECT tenancy.close_organization('mine')";
        assert_eq!(refused(founder, close), "42501");
        assert_eq!(refused(heir, close), "42501", "while working elsewhere");
        done(heir, &format!("SELECT tenancy.switch_organization('{id}')"));
        done(heir, close);
        assert_eq!(role_of(heir), "member of nothing");
        assert_eq!(role_of(founder), "member of nothing");
    }

    #[pg_test]
    fn the_only_person_of_an_organization_can_delete_the_account() {
        let w = world();
        done(
            &w.loner,
            "SELECT tenancy.create_organization('Mine', 'mine')",
        );
        run(&format!("DELETE FROM auth.users WHERE id = '{}'", w.loner));
        assert_eq!(
            count("SELECT FROM tenancy.organizations WHERE slug = 'mine' AND admin_count = 0"),
            1
        );
    }

    #[pg_test]
    fn profile_and_accepted_invitation_follow_the_address_of_the_account() {
        let w = world();
        let id = invite(&w.a.admin, &w.loner, "member");
        done(
            &w.loner,
            &format!("SELECT tenancy.accept_invitation('{id}')"),
        );
        run(&format!(
            "UPDATE auth.users SET email = 'new@x.test' WHERE id = '{}'",
            w.loner
        ));
        for table in ["profiles", "organization_invitations"] {
            let renamed = format!("SELECT FROM tenancy.{table} WHERE email = 'new@x.test'");
            assert_eq!(count(&renamed), 1, "{table}");
        }
        // An application that closes an account may write anything over its address.
        run(&format!(
            "UPDATE auth.users SET email = 'closed' WHERE id = '{}'",
            w.loner
        ));
        let left = "SELECT FROM tenancy.organization_invitations WHERE email = 'new@x.test'";
        assert_eq!(count(left), 0);
    }

    #[pg_test]
    fn only_admins_invite_and_only_into_their_own_organization() {
        let w = world();
        let invite = "SELECT tenancy.invite_member('new@x.test')";
        for person in [&w.a.member, &w.loner] {
            assert_eq!(refused(person, invite), "42501");
        }
        assert_eq!(
            refused(&w.a.admin, "SELECT tenancy.invite_member('not an address')"),
            "23514"
        );
        let email = value(&format!(
            "SELECT upper(email) FROM auth.users WHERE id = '{}'",
            w.a.member
        ));
        assert_eq!(
            refused(
                &w.a.admin,
                &format!("SELECT tenancy.invite_member('{email}')")
            ),
            "23514"
        );
        done(&w.a.admin, invite);
        assert_eq!(
            done(&w.a.admin, "SELECT FROM tenancy.organization_invitations"),
            1
        );
        for person in [&w.a.member, &w.b.admin] {
            assert_eq!(
                done(person, "SELECT FROM tenancy.organization_invitations"),
                0
            );
        }
        assert_eq!(
            done(&w.b.admin, "DELETE FROM tenancy.organization_invitations"),
            0
        );
        assert_eq!(
            done(&w.a.admin, "DELETE FROM tenancy.organization_invitations"),
            1
        );
    }

    #[pg_test]
    fn an_address_that_supabase_has_not_confirmed_accepts_nothing() {
        let w = world();
        let id = invite(&w.a.admin, &w.loner, "member");
        run("ALTER TABLE auth.users ADD COLUMN email_confirmed_at timestamptz");
        let accept = format!("SELECT tenancy.accept_invitation('{id}')");
        assert_eq!(refused(&w.loner, &accept), "42501");
        run(&format!(
            "UPDATE auth.users SET email_confirmed_at = now() WHERE id = '{}'",
            w.loner
        ));
        done(&w.loner, &accept);
    }

    #[pg_test]
    fn people_set_their_name_and_admins_that_of_their_members() {
        let w = world();
        let name = |person: &str| {
            format!("UPDATE tenancy.profiles SET full_name = 'N' WHERE id = '{person}'")
        };
        assert_eq!(done(&w.a.member, &name(&w.a.member)), 1);
        assert_eq!(done(&w.a.admin, &name(&w.a.member)), 1);
        assert_eq!(done(&w.a.member, &name(&w.a.admin)), 0);
        assert_eq!(done(&w.b.admin, &name(&w.a.member)), 0);
    }

    #[pg_test]
    fn a_preference_is_its_persons_alone_from_the_sign_up_on() {
        let w = world();
        let set = |person: &str| {
            format!(
                "INSERT INTO tenancy.user_preferences (user_id, theme_preference) VALUES ('{person}', 'dark')"
            )
        };
        assert_eq!(done(&w.a.member, &set(&w.a.member)), 1);
        assert_eq!(done(&w.loner, &set(&w.loner)), 1);
        assert_eq!(refused(&w.a.admin, &set(&w.b.member)), "42501");
        assert_eq!(done(&w.a.admin, "SELECT FROM tenancy.user_preferences"), 0);
        assert_eq!(
            done(
                &w.a.admin,
                "UPDATE tenancy.user_preferences SET theme_preference = 'light'"
            ),
            0
        );
        assert_eq!(
            done(
                &w.a.member,
                "UPDATE tenancy.user_preferences SET theme_preference = 'light'"
            ),
            1
        );
        assert_eq!(
            refused(
                &w.a.member,
                "UPDATE tenancy.user_preferences SET theme_preference = 'pink'"
            ),
            "23514"
        );
    }

    #[pg_test]
    fn an_open_invitation_gives_no_more_rights_than_its_sender_still_has() {
        let (ada, bob) = (person(), person());
        let founded = text_as(
            As::Person(&ada),
            "SELECT id::text FROM tenancy.create_organization('Open', auth.uid()::text) WHERE admin_count = 1",
        );
        run_as(
            As::Owner,
            &format!(
                "INSERT INTO tenancy.profiles (id, organization_id, role) VALUES ('{bob}', '{founded}', 'admin')"
            ),
        );
        run_as(As::Person(&ada), "SELECT tenancy.invite_member('a@open')");
        run_as(
            As::Person(&bob),
            "SELECT tenancy.invite_member('b@open'), tenancy.invite_member('c@open', 'admin')",
        );
        let open = format!(
            "SELECT string_agg(email, ' ' ORDER BY email) FROM tenancy.organization_invitations WHERE organization_id = '{founded}'"
        );
        for (who, statement, left) in [
            (
                As::Person(&ada),
                format!("SELECT tenancy.set_member_role('{bob}', 'member')"),
                "a@open b@open",
            ),
            (
                As::Person(&ada),
                format!("SELECT tenancy.remove_member('{bob}')"),
                "a@open",
            ),
            (
                As::Owner,
                format!("DELETE FROM auth.users WHERE id = '{ada}'"),
                "",
            ),
        ] {
            run_as(who, &statement);
            assert_eq!(text_as(As::Owner, &open), left, "{statement}");
        }
    }
}

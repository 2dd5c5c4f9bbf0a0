//! Claims about tables whose pairs are kept in order.

#[pgrx::pg_schema]
mod tests {
    use super::super::{A, B, failure, run, text};
    use pgrx::prelude::*;

    #[pg_test]
    fn two_people_are_the_same_pair_whoever_is_named_first() {
        for (one, other) in [(A, B), (B, A)] {
            let pair = format!("community_core.canonical_pair('{one}', '{other}')");
            let pair = text(&format!("SELECT concat_ws(' ', low, high) FROM {pair}"));
            assert_eq!(pair, format!("{A} {B}").to_lowercase());
        }
        let half = format!("SELECT low::text FROM community_core.canonical_pair('{A}', NULL)");
        assert_eq!(text(&half), "");
    }

    #[pg_test]
    fn a_row_written_the_wrong_way_round_is_turned_on_insert_and_on_update() {
        run(
            "CREATE TEMP TABLE c (a uuid, note text, b uuid, UNIQUE (a, b));
             SELECT community_core.create_canonical_pair('c', 'a', 'b')",
        );
        run(&format!(
            "INSERT INTO c VALUES ('{B}', 'kept', '{A}');
             INSERT INTO c VALUES ('{A}', 'lost', '{B}') ON CONFLICT DO NOTHING"
        ));
        let stands = format!("{A} kept {B}").to_lowercase();
        let row = "SELECT string_agg(concat_ws(' ', a, note, b), ';') FROM c";
        assert_eq!(text(row), stands);
        run(&format!("UPDATE c SET a = '{B}', b = '{A}'"));
        assert_eq!(text(row), stands);
        assert_eq!(
            failure(&format!("INSERT INTO c VALUES ('{B}', '', '{A}')")),
            "23505"
        );
        assert_eq!(
            failure(&format!("INSERT INTO c VALUES ('{A}', '', '{A}')")),
            "23514"
        );
        assert_eq!(
            failure(&format!("INSERT INTO c VALUES ('{A}', '', NULL)")),
            "23502"
        );
        assert_eq!(failure(&format!("UPDATE c SET b = '{A}'")), "23514");
    }

    #[pg_test]
    fn the_check_keeps_the_order_where_the_trigger_does_not_run() {
        run("CREATE TEMP TABLE c (a text, b text);
             SELECT community_core.create_canonical_pair('c', 'a', 'b');
             ALTER TABLE c DISABLE TRIGGER ALL");
        assert_eq!(failure("INSERT INTO c VALUES ('b', 'a')"), "23514");
        assert_eq!(failure("INSERT INTO c VALUES ('a', NULL)"), "23502");
    }

    #[pg_test]
    fn creating_a_canonical_pair_twice_is_creating_it_once() {
        run("CREATE TEMP TABLE c (b int, a int); INSERT INTO c (a, b) VALUES (1, 2), (3, 9)");
        for _ in 0..2 {
            run("SELECT community_core.create_canonical_pair('c', 'a', 'b')");
            assert_eq!(
                text("SELECT string_agg(a || '<' || b, ' ' ORDER BY a) FROM c"),
                "1<2 3<9"
            );
        }
        let attached = "SELECT count(*)::text FROM pg_trigger WHERE tgrelid = 'c'::regclass";
        assert_eq!(text(attached), "1");
    }

    /// citext has an order of its own, which text, to which it casts, does not share.
    #[pg_test]
    fn the_order_is_that_of_the_type_also_where_its_operators_are_elsewhere() {
        run("CREATE SCHEMA types; CREATE EXTENSION citext SCHEMA types;
             CREATE TEMP TABLE c (a types.citext, b types.citext, UNIQUE (a, b));
             SELECT community_core.create_canonical_pair('c', 'a', 'b')");
        run("INSERT INTO c VALUES ('B', 'a')");
        assert_eq!(text("SELECT a || b FROM c"), "aB");
        for (values, state) in [("('A', 'b')", "23505"), ("('x', 'X')", "23514")] {
            assert_eq!(
                failure(&format!("INSERT INTO c VALUES {values}")),
                state,
                "{values}"
            );
        }
    }

    /// A trigger whose name sorts last fills the pair.
    #[pg_test]
    fn a_pair_that_another_trigger_writes_is_put_in_order_too() {
        run(
            "CREATE TABLE pg_temp.c (a int, b int);
             SELECT community_core.create_canonical_pair('c', 'a', 'b');
             CREATE FUNCTION pg_temp.fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.a := 7; RETURN NEW; END $$;
             CREATE TRIGGER the_person BEFORE INSERT ON pg_temp.c FOR EACH ROW EXECUTE FUNCTION pg_temp.fill();
             INSERT INTO pg_temp.c (b) VALUES (3)",
        );
        assert_eq!(text("SELECT concat(a, b) FROM pg_temp.c"), "37");
    }

    /// PostgreSQL refuses to alter a table with deferred triggers that have yet to fire.
    #[pg_test]
    fn a_table_that_was_just_written_can_be_given_pairs() {
        run(
            "CREATE TABLE people (id int PRIMARY KEY); INSERT INTO people VALUES (1), (2);
             CREATE TABLE friends (a int REFERENCES people DEFERRABLE INITIALLY DEFERRED, b int);
             INSERT INTO friends VALUES (1, 2);
             SELECT community_core.create_canonical_pair('friends', 'a', 'b')",
        );
        assert_eq!(text("SELECT concat(a, b) FROM friends"), "12");
        run("INSERT INTO friends VALUES (8, 9)");
        assert_eq!(failure("SET CONSTRAINTS ALL IMMEDIATE"), "23503");
    }

    #[pg_test]
    fn a_table_that_already_keeps_the_order_gets_no_second_check() {
        run(
            "CREATE TEMP TABLE c (a int, b int, CONSTRAINT mine CHECK (b > a AND a > 0));
             SELECT community_core.create_canonical_pair('c', 'a', 'b')",
        );
        let checks = "SELECT string_agg(conname, ' ') FROM pg_constraint WHERE conrelid = 'c'::regclass AND contype = 'c'";
        assert_eq!(text(checks), "mine");
    }

    #[pg_test]
    fn what_cannot_be_a_pair_is_refused_by_name() {
        run(
            "CREATE TEMP TABLE t (a uuid, b text, c uuid, d point, e point);
             CREATE TEMP VIEW v AS SELECT * FROM t",
        );
        for (state, arguments) in [
            ("42804", "'t', 'a', 'b'"),
            ("42703", "'t', 'a', 'x'"),
            ("42P16", "'t', 'a', 'a'"),
            ("42883", "'t', 'd', 'e'"),
            ("42809", "'v', 'a', 'c'"),
            ("22004", "NULL, 'a', 'c'"),
            ("22004", "'t', NULL, 'c'"),
        ] {
            let sql = format!("SELECT community_core.create_canonical_pair({arguments})");
            assert_eq!(failure(&sql), state, "{sql}");
        }
        run(
            "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
             SET LOCAL ROLE authenticated",
        );
        let mine = "SELECT community_core.create_canonical_pair('t', 'a', 'c')";
        assert_eq!(failure(mine), "42501");
    }

    #[pg_test]
    fn a_trigger_attached_by_hand_is_refused_when_it_fires() {
        run("CREATE TABLE pg_temp.odd (a text, b text);
             CREATE TRIGGER odd BEFORE INSERT ON pg_temp.odd FOR EACH ROW
                 EXECUTE FUNCTION community_core.canonicalize_pair('a', 'b')");
        assert_eq!(
            failure("INSERT INTO pg_temp.odd VALUES ('a', 'b')"),
            "39P01"
        );
    }
}

//! The update replaces the guessed answers of the personal data map by stored ones.

use super::stored::earlier_versions;
use crate::claims::support::client::run;
use crate::claims::support::populated::texts;
use crate::claims::support::stored::not_updated;

/// Adds rows that no release has exported for member 3 without an answer.
const ROWS_OF_OTHERS: &str = "
    CREATE TABLE shop.leads (id int PRIMARY KEY, created_by bigint REFERENCES shop.members);
    CREATE TABLE shop.blocks (member_id bigint NOT NULL REFERENCES shop.members, blocked_id bigint NOT NULL REFERENCES shop.members);
    INSERT INTO shop.leads VALUES (1, 3);
    INSERT INTO shop.blocks VALUES (3, 3)";

/// The tables of `stored.sql` with rows that the releases have exported, with or without an answer.
const EXPORTED: &str = "
    shop.members shop.orders shop.carts shop.cart_lines club.players club.addresses choir.singers choir.voices hotel.guests
    library.readers library.loans library.reminders guild.members guild.profiles guild.consents guild.notes guild.gifts
    studio.artists studio.works studio.rich_texts";

/// Answers the questions that would make most exports fail.
const ANSWERS: &str = "
    SELECT community_core.declare_rows(to_regclass(t), c, 'no')
    FROM (VALUES ('shop.answers', 'member_id'), ('library.books', 'library.loans.book_id')) AS answers (t, c)
    WHERE to_regclass(t) IS NOT NULL";

/// The dumps of 0.4.0 and 0.5.0 have no answers for these tables either.
const EARLY_ANSWERS: &str = "
    SELECT community_core.declare_rows(to_regclass(t), c, 'no')
    FROM (VALUES ('shop.consents', 'user_id'), ('shop.carts', 'member_id')) AS answers (t, c)
    WHERE to_regclass(t) IS NOT NULL";

/// Returns the tables in the exports of the first people. A refused export has no rows.
const EXPORTED_TABLES: &str = "
    CREATE FUNCTION pg_temp.exported_tables() RETURNS SETOF text LANGUAGE plpgsql AS $$
    DECLARE people regclass; id text;
    BEGIN
        FOR people IN SELECT tgrelid FROM pg_trigger WHERE tgname = 'Person_deleted' LOOP
            FOR id IN EXECUTE format('SELECT id FROM %s ORDER BY id LIMIT 4', people) LOOP
                BEGIN
                    RETURN QUERY SELECT table_name FROM community_core.export_person_of(people, id);
                EXCEPTION WHEN object_not_in_prerequisite_state THEN
                END;
            END LOOP;
        END LOOP;
    END $$";

const HAS_PEOPLE: &str = "SELECT tgname::text FROM pg_trigger WHERE tgname = 'Person_deleted' AND tgrelid = to_regclass('shop.members')";

const HAS_DEADLINES: &str =
    "SELECT relname::text FROM pg_class WHERE oid = to_regclass('community_state.waiting_erasure')";

/// Lists the waiting people whose own row has entries with values.
const UNERASED: &str = "
    SELECT DISTINCT people || ' ' || id FROM waiting, community_core.audit_feed(people, page_size => NULL) AS entry
    WHERE entry.key = id AND entry.changes IS NOT NULL ORDER BY 1";

#[test]
fn an_update_adds_no_row_to_an_export_and_loses_no_waiting_erasure() {
    for version in earlier_versions() {
        let database = not_updated(&version);
        let mut client = database.connect();
        if texts(&mut client, HAS_PEOPLE).is_empty() {
            continue;
        }
        let has_deadlines = !texts(&mut client, HAS_DEADLINES).is_empty();
        run(&mut client, ROWS_OF_OTHERS);
        if has_deadlines {
            let copy = "CREATE TEMP TABLE waiting AS SELECT people, id FROM community_state.waiting_erasure";
            run(&mut client, copy);
        }
        run(&mut client, "ALTER EXTENSION community_core UPDATE");

        run(&mut client, ANSWERS);
        if matches!(version.as_str(), "0.4.0" | "0.5.0") {
            run(&mut client, EARLY_ANSWERS);
        }
        run(&mut client, EXPORTED_TABLES);
        let mut tables = texts(&mut client, "SELECT DISTINCT pg_temp.exported_tables()");
        assert_ne!(tables, [""; 0], "{version}");
        tables.retain(|table| EXPORTED.split_whitespace().all(|known| known != table));
        assert_eq!(tables, [""; 0], "{version}");

        if has_deadlines {
            assert_ne!(texts(&mut client, UNERASED), [""; 0], "{version}");
            let end_waits = "UPDATE community_state.waiting_erasure SET due_at = now()";
            run(&mut client, end_waits);
            run(&mut client, "SELECT community_core.repeat_erasures()");
            assert_eq!(texts(&mut client, UNERASED), [""; 0], "{version}");
        }
    }
}

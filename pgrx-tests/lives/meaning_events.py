"""Events after which a logged id or unique value means another row. No living person may lose an entry."""
from contextlib import suppress

import psycopg2
from application import Life
from events import event


def add_child(life: Life, table: str, columns: str, parents: dict[str, str]) -> str:
    """Creates an audited table, and returns its log."""
    life.tables[table], life.schemas[table] = columns, life.schemas["users"]
    life.parents = parents | life.parents  # Without cascades, rows are deleted in this order.
    life.migrate(life.table_sql(table) + life.foreign_keys_sql(table)[1])
    return audit(life, table)


def audit(life: Life, table: str) -> str:
    [(log,)] = life.run("SELECT log FROM community_core.audit_tables(%s, %s)", [life.name(table)], life.schemas[table])
    return str(log)


def add_person(life: Life) -> int:
    person = next(life.numbers)
    life.insert("users", person, person)
    return person


@event(["staying", "leaving"])
def change_id_between_recordings(life: Life, future: str) -> None:
    person, new_id = add_person(life), next(life.numbers)
    life.logged |= life.markers_in_logs()
    audit(life, "users")
    life.run("SELECT community_core.stop_audit_changes('@users')")
    life.run("UPDATE @users SET id = %s WHERE id = %s", life.key(new_id), life.key(person))
    audit(life, "users")
    with suppress(psycopg2.errors.InvalidParameterValue):  # The people may not be declared.
        life.run("SELECT community_core.settle_leftovers('@users', 'erase_departed')")
    if future == "leaving":
        life.delete(new_id)
        life.deleted.add(person)


@event(["same_column", "new_column"])
def move_foreign_key(life: Life, how: str) -> None:
    """Notes move from users to posts. A deleted person's post has the id of a living person."""
    add_child(life, "notes", "@notes.owner_id KEY_TYPE NOT NULL", {"notes.owner_id": "users"})
    if not life.run("SELECT FROM community_core.personal_data() WHERE table_name::regclass = '@notes'::regclass"):
        return  # The map cannot know of a move before declare_people.
    stayer, leaver = add_person(life), add_person(life)
    for person in stayer, leaver:
        life.insert("notes", person, owner_id=life.key(person))
    life.run("DELETE FROM @notes")
    life.parents["notes.owner_id"] = "posts"
    unlink, link = life.foreign_keys_sql("notes")
    if how == "new_column":
        unlink = "ALTER TABLE @notes DROP @notes.owner_id; ALTER TABLE @notes ADD @notes.owner_id KEY_TYPE NOT NULL;"
    life.migrate(unlink + link)
    life.insert("posts", leaver, stayer, user_id=life.key(leaver))
    life.logged |= life.markers_in_logs()
    life.delete(leaver)


@event(["without_hold", "under_hold"])
def reuse_slug(life: Life, when: str) -> None:
    log = add_child(life, "topics", "@topics.user_id KEY_TYPE NOT NULL, slug text UNIQUE", {"topics.user_id": "users"})
    add_child(life, "replies", "slug text NOT NULL REFERENCES @topics (slug) ON DELETE CASCADE", {})
    life.run("SELECT community_core.declare_rows('@replies', 'slug', 'no')")
    life.run("SELECT community_core.set_option(%s, 'hold', %s)", log, "a lawsuit" if when == "under_hold" else None)
    leaver, successor = add_person(life), add_person(life)
    for person in leaver, successor:
        life.insert("topics", person, user_id=life.key(person), slug="welcome")
        life.insert("replies", person, slug="welcome")
        if person == leaver:
            life.delete(leaver)
    life.run("DELETE FROM @replies")
    life.logged |= life.markers_in_logs()
    life.run("SELECT community_core.set_option(%s, 'hold', NULL)", log)

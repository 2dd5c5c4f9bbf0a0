"""The migrations, bulk loads and restores that a team meets in its first year."""
import itertools
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import psycopg2
from application import Life
from schema import COLUMNS, PARENTS, TABLES
from server import HEIR, OWNER, client

EVENTS: dict[str, tuple[Callable[..., None], list[str]]] = {}


def event(*choices: Any) -> Callable[[Callable[..., None]], Callable[..., None]]:
    """Registers an event, with the choices for each of its arguments."""
    def register(function: Callable[..., None]) -> Callable[..., None]:
        EVENTS[function.__name__] = function, [" ".join([function.__name__, *words]) for words in itertools.product(*choices)]
        return function
    return register


@event()
def work(life: Life) -> None:
    """An ordinary day: one person joins, one withdraws, and one is deleted."""
    newcomer, doubter, leaver = next(life.numbers), next(life.next_people), next(life.next_people)
    life.sign_up(newcomer)
    for person in newcomer, doubter, leaver:
        life.take_part(person)
    life.edit()
    by_view, by_table = "UPDATE @users SET @users.shares_salary = false WHERE id = %s", "UPDATE @consents SET enabled = false WHERE user_id = %s"
    if life.write("users", by_view if "consent_view" in life.traits else by_table, life.key(doubter)):
        life.consenting.discard(doubter)
    life.delete(leaver)


@event([*TABLES, *COLUMNS, "friendships.a"])
def rename(life: Life, thing: str) -> None:
    sql = life.spell(f"ALTER TABLE @{thing.split('.')[0]} RENAME {'@' + thing if '.' in thing else ''}")
    life.names[thing] = "main_" + life.name(thing)
    life.migrate(f'{sql} TO "{life.name(thing)}"')


@event(TABLES)
def move_to_schema(life: Life, table: str) -> None:
    life.migrate(f"CREATE SCHEMA IF NOT EXISTS core; ALTER TABLE @{table} SET SCHEMA core")
    life.schemas[table] = "core"


@event(["users.body text", "posts.body varchar(100)", "users.salary numeric", "posts.comment_count bigint", "posts.id bigint", "users.id bigint"])
def change_type(life: Life, column: str, to: str) -> None:
    life.migrate(f"ALTER TABLE @{column.split('.')[0]} ALTER @{column} TYPE {to} USING @{column}::{to}")


@event([*COLUMNS, "posts.id", "users.id"], ["dropping", "keeping"])
def swap_column(life: Life, column: str, old: str) -> None:
    """A type changes without a long lock: add a column, fill it, and give it the old one's name."""
    table, name = column.split(".")[0], life.name(column)
    [(kind,)] = life.run(f"SELECT pg_typeof((NULL::@{table}).@{column})::text")
    alter, (unlink, link) = f"ALTER TABLE @{table}", life.foreign_keys_sql(table if name == "id" else column)
    life.migrate(f'{alter} ADD "{name}_new" {kind} {"NOT NULL DEFAULT 0" if "count" in column else ""}')
    life.end_deployment()
    life.run(f'UPDATE @{table} SET "{name}_new" = @{column}')
    if name == "id":
        unlink, link = unlink + drop_constraint_sql(life, table, "p"), f"{alter} ADD PRIMARY KEY (id); {link}"
    retire = f"DROP @{column}" if old == "dropping" else f'ALTER @{column} DROP NOT NULL; {alter} RENAME @{column} TO "{name}_old"'
    required = f"{alter} ALTER @{column} SET NOT NULL;" if column in [*PARENTS, "choices.choice"] else ""
    life.migrate(f'{unlink} {alter} {retire}; {alter} RENAME "{name}_new" TO @{column}; {required} {link}')


@event(TABLES, ["dropping", "keeping", "in_two_steps"])
def swap_table(life: Life, table: str, how: str) -> None:
    """A filled copy takes the table's name, as in an online schema change."""
    name, (unlink, link) = life.name(table), life.foreign_keys_sql(table)
    copy = f'{life.schemas[table]}."{name}_new"'
    life.migrate(f"CREATE TABLE {copy} (LIKE @{table} INCLUDING ALL)")
    life.end_deployment()
    life.run(f"INSERT INTO {copy} TABLE @{table}")
    steps = [unlink + (f"DROP TABLE @{table};" if how == "dropping" else f'ALTER TABLE @{table} RENAME TO "{name}_old";'),
             f'ALTER TABLE {copy} RENAME TO "{name}"; {link}']
    for step in steps if how == "in_two_steps" else ["".join(steps)]:
        life.migrate(step)


@event(["users", "posts", "photos", "comments"])
def partition(life: Life, table: str) -> None:
    """The table becomes the first partition of a new table with its name."""
    name, (unlink, link) = life.name(table) + "_first", life.foreign_keys_sql(table)
    first = f'{life.schemas[table]}."{name}"'
    life.migrate(f'{unlink} ALTER TABLE @{table} RENAME TO "{name}"; CREATE TABLE @{table} (LIKE {first} INCLUDING ALL) PARTITION BY RANGE (id);'
                 f" ALTER TABLE @{table} ATTACH PARTITION {first} DEFAULT; {link}")


def drop_constraint_sql(life: Life, table: str, kind: str) -> str:
    names = life.run(f"SELECT conname FROM pg_constraint WHERE conrelid = '@{table}'::regclass AND contype = %s", kind)
    return "".join(f'ALTER TABLE @{table} DROP CONSTRAINT "{name}";' for (name,) in names)


@event(["photos", "comments"])
def widen_primary_key(life: Life, table: str) -> None:
    life.migrate(f"{drop_constraint_sql(life, table, 'p')} ALTER TABLE @{table} ADD PRIMARY KEY (id, @{table}.post_id)")


@event(["posts.user_id", "photos.post_id", "comments.post_id", "comments.user_id"], ["for_good", "for_a_day"])
def drop_foreign_key(life: Life, column: str, how_long: str) -> None:
    unlink, link = life.foreign_keys_sql(column)
    life.migrate(unlink)
    life.traits.add("deletes_by_hand")
    if how_long == "for_a_day":
        work(life)
        life.migrate(link)


@event()
def add_table(life: Life) -> None:
    life.tables["diaries"], life.schemas["diaries"] = "@diaries.user_id KEY_TYPE NOT NULL", life.schemas["users"]
    life.parents["diaries.user_id"] = "users"
    life.migrate(life.table_sql("diaries") + life.foreign_keys_sql("diaries")[1])


@event(["users", "posts", "comments", "consents", "choices"])
def disable_triggers(life: Life, table: str) -> None:
    life.migrate(f"ALTER TABLE @{table} DISABLE TRIGGER USER")
    work(life)
    life.migrate(f"ALTER TABLE @{table} ENABLE TRIGGER USER")


@event(["users", "posts", "photos"])
def pause_recording(life: Life, table: str) -> None:
    life.run(f"SELECT community_core.stop_audit_changes('@{table}')")
    work(life)
    life.run("SELECT community_core.audit_tables(%s, %s)", [life.name(table)], life.schemas[table])


@event(["posts", "photos", "comments", "consents", "friendships", "choices"])
def truncate(life: Life, table: str) -> None:
    life.migrate(f"TRUNCATE @{table}" + (", @photos, @comments CASCADE" if table == "posts" else ""))
    if table == "consents" and "consent_view" not in life.traits:
        life.consenting.clear()


@event()
def dump_and_restore(life: Life) -> None:
    dump = client("pg_dump")
    life.close()
    life.open_new_database("template0")
    client("pg_restore", dump=dump)


@event()
def reload_data(life: Life) -> None:
    partitions = [name for (name,) in life.run("SELECT oid::regclass::text FROM pg_class WHERE relispartition AND relkind = 'r'")]
    dump = client("pg_dump", "--data-only", *(f"--table={name}" for name in [*partitions, *(life.spell(f"@{table}") for table in life.tables)]))
    life.migrate("TRUNCATE " + ", ".join(f"@{table}" for table in life.tables))
    client("pg_restore", "--data-only", "--disable-triggers", dump=dump)


@event()
def change_owner(life: Life) -> None:
    life.owner = HEIR
    life.as_superuser(f"REASSIGN OWNED BY {OWNER} TO {HEIR}")


@event()
def declare_people_late(life: Life) -> None:
    """A life with this event begins without the declaration."""
    life.declares_people = True
    life.attach()


@event()
def follow_status(life: Life) -> None:
    life.run("CALL community_core.maintain()")
    for (hint,) in life.run("SELECT DISTINCT hint FROM community_core.status() WHERE level <> 'ok' AND hint ~ '^(SELECT|CALL|ALTER)' ORDER BY 1"):
        with suppress(psycopg2.Error):
            life.run(hint)

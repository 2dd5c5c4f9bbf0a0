"""Events that pass the triggers or the event triggers by. Most of them break a promise, and status() must name it."""
import re
from contextlib import suppress

import psycopg2
from events import drop_constraint_sql, event, work
from schema import TABLES


@event()
def work_as_replica(life):
    """Neither triggers nor cascades fire. A pair's CHECK still refuses the wrong order."""
    life.traits.update(["deletes_by_hand", "orders_pairs"])
    life.as_superuser("SET session_replication_role = replica")
    work(life)
    life.traits.remove("orders_pairs")
    life.as_superuser("RESET session_replication_role")


@event(TABLES)
def create_table_again(life, table):
    unlink, link = life.foreign_keys_sql(table)
    life.run(f"CREATE TABLE side.saved (LIKE @{table} INCLUDING ALL); INSERT INTO side.saved TABLE @{table}")
    life.migrate(f"{unlink} DROP TABLE @{table} CASCADE")
    life.migrate(f"CREATE TABLE @{table} (LIKE side.saved INCLUDING ALL); INSERT INTO @{table} TABLE side.saved")
    life.migrate(f"DROP TABLE side.saved; {link}")


@event(TABLES)
def drop_triggers(life, table):
    """A schema tool drops the triggers that it does not know."""
    names = life.run(f"SELECT tgname FROM pg_trigger WHERE tgrelid = '@{table}'::regclass AND NOT tgisinternal")
    life.migrate("".join(f'DROP TRIGGER "{name}" ON @{table};' for (name,) in names))


@event(["users.health_note", "users.shares_salary", "comments.score", "posts.top_score"])
def swap_column_without_transaction(life, column):
    table, name = column.split(".")[0], life.name(column)
    [(kind,)] = life.run(f"SELECT pg_typeof((NULL::@{table}).@{column})::text")
    life.migrate(f'ALTER TABLE @{table} RENAME @{column} TO "{name}_before"')
    life.migrate(f"ALTER TABLE @{table} ADD @{column} {kind}")
    life.run(f'UPDATE @{table} SET @{column} = "{name}_before"')


@event(["photos", "comments", "consents"])
def drop_primary_key_for_a_day(life, table):
    life.migrate(drop_constraint_sql(life, table, "p"))
    work(life)
    life.migrate(f"ALTER TABLE @{table} ADD PRIMARY KEY (id)")


@event()
def accept_offers(life):
    """The team runs the first comment of the hints that repair."""
    life.let_a_day_pass()
    for (hint,) in life.run("SELECT hint FROM community_core.status() WHERE check_name IN ('rule_lost', 'match_missing', 'personal_data_in_log')"):
        offer = re.search(r"/\*.*?(SELECT .*?)\*/", hint or "", re.DOTALL)
        if offer and not re.search("forget_rules|_unknown", offer[1]):
            with suppress(psycopg2.Error):
                life.run(offer[1])

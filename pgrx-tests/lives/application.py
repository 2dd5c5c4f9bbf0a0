"""A small application with every rule, and a plain model of who consents, who is deleted and what was logged."""
import hashlib
import itertools
import json
import random
import re
import uuid
from typing import Any, NamedTuple

import psycopg2
from schema import PARENTS, PARTIES, TABLES
from server import DATABASE, OWNER, TEMPLATE, on_server

CITIES, HOST = 12, 100  # Person n lives in city n // 5, so one withdrawal must hide the city's figure. The host never leaves.


class Breach(NamedTuple):
    promise: str
    table: str
    detail: str


class OlderEntry(NamedTuple):
    """An entry from before all events, with the values that its undo must restore."""
    table: str
    entry: str
    values: dict[str, Any]


class Life:
    """The application, and the model of what must be true of it."""

    def __init__(self, seed: int) -> None:
        dice = random.Random(f"traits {seed}")
        self.traits = {trait for trait in ("cascades", "uuid", "camel", "consent_view", "older_rows", "repeats_audit_tables") if dice.random() < 0.5}
        self.owner, self.tables, self.parents = OWNER, dict(TABLES), dict(PARENTS)
        self.names, self.schemas = {"consents.user_id": "user_id"}, dict.fromkeys(TABLES, "public")
        self.numbers, self.next_people = itertools.count(1000), iter(range(0, 5 * CITIES, 5))
        self.consenting, self.deleted, self.logged = set(range(5 * CITIES)), set[int](), set[str]()
        self.breaches: list[Breach] = []
        self.older_entries: list[OlderEntry] = []
        self.refused_undos = 0
        self.declares_people, self.is_recorded = True, False
        self.open_new_database(TEMPLATE)

    def open_new_database(self, template: str) -> None:
        on_server(f"DROP DATABASE IF EXISTS {DATABASE} WITH (FORCE)",
                  f"CREATE DATABASE {DATABASE} OWNER {self.owner} TEMPLATE {template} STRATEGY FILE_COPY")
        self.connection = psycopg2.connect(dbname=DATABASE)
        self.connection.autocommit = True
        self.run(f"SET SESSION AUTHORIZATION {self.owner}; SET community_core.side_schema = 'side'; SET jit = off")

    def close(self) -> None:
        self.connection.close()

    def name(self, thing: str) -> str:
        word = thing.split(".")[-1]
        camel = re.sub("_(.)", lambda match: match[1].upper(), word) if "." in thing else word.title()
        return self.names.get(thing, camel if "camel" in self.traits else word)

    def spell(self, sql: str) -> str:
        sql = re.sub(r"@(\w+\.\w+)", lambda match: f'"{self.name(match[1])}"', sql)
        sql = re.sub(r"@(\w+)", lambda match: f'{self.schemas[match[1]]}."{self.name(match[1])}"', sql)
        return sql.replace("KEY_TYPE", "uuid" if "uuid" in self.traits else "int")

    def key(self, number: int) -> str:
        return str(uuid.UUID(hashlib.md5(str(number).encode()).hexdigest()) if "uuid" in self.traits else number)

    def run(self, sql: str, *values: Any) -> list[Any]:
        with self.connection.cursor() as cursor:
            cursor.execute(self.spell(sql), values or None)
            return cursor.fetchall() if cursor.description is not None else []

    def as_superuser(self, sql: str) -> None:
        self.run(f"RESET SESSION AUTHORIZATION; {sql}; SET SESSION AUTHORIZATION {self.owner}")

    def table_sql(self, table: str) -> str:
        default = "DEFAULT gen_random_uuid()" if "uuid" in self.traits else "DEFAULT nextval('ids')"
        return f"CREATE TABLE @{table} (id KEY_TYPE PRIMARY KEY {default}, @{table}.body varchar(200), {self.tables[table]});"

    def foreign_keys_sql(self, thing: str) -> tuple[str, str]:
        """The statements that drop, and those that add, the foreign keys of a column, or from and to a table."""
        action = "ON DELETE CASCADE" if "cascades" in self.traits else "DEFERRABLE"
        drop = add = ""
        for column, parent in self.parents.items():
            table = column.split(".")[0]
            if thing in (column, table, parent):
                drop += f'ALTER TABLE @{table} DROP CONSTRAINT IF EXISTS "{column}";'
                add += f'ALTER TABLE @{table} ADD CONSTRAINT "{column}" FOREIGN KEY (@{column}) REFERENCES @{parent} (id) {action};'
        return drop, add

    def begin(self) -> None:
        self.run("CREATE SCHEMA side; CREATE SEQUENCE ids START 100000;" + "".join(map(self.table_sql, self.tables)))
        self.run("".join(self.foreign_keys_sql(column)[1] for column in self.parents))
        for stage in (self.fill, self.attach) if "older_rows" in self.traits else (self.attach, self.fill):
            self.run("BEGIN")
            stage()
            self.run("COMMIT")
        self.run("CALL community_core.maintain()")
        self.write_older_entries()
        self.edit()
        assert self.run("SELECT count(city) FROM side.pay") == [(CITIES,)] and self.logged and not self.breaches, self.breaches

    def write_older_entries(self) -> None:
        """Person 1 never leaves, and no event edits that person's rows."""
        post = {"user_id": self.key(1)}
        comment = {**post, "post_id": self.key(HOST), "score": "7"}
        for table, row, change in (("posts", post, "DELETE FROM @posts"), ("comments", comment, "DELETE FROM @comments"),
                                   ("comments", comment, "UPDATE @comments SET @comments.score = 8, @comments.body = 'edited'")):
            number = next(self.numbers)
            self.insert(table, 1, number, **row)
            self.run(f"{change} WHERE id = %s", self.key(number))
            [(entry,)] = self.run(f"SELECT entry FROM community_core.audit_feed('@{table}', page_size => 1)")
            self.older_entries.append(OlderEntry(table, entry, {**row, "id": self.key(number), "body": f"mark:1:{table}:{number}"}))

    def attach(self) -> None:
        """The team's create calls, with its answers to the questions of status()."""
        for column, aggregate in ("posts.comment_count", "count(*)"), ("posts.top_score", "max(@comments.score)"):
            self.run(f"SELECT community_core.create_rollup('@posts', %s, '{aggregate}', '@comments')", self.name(column))
        self.run("SELECT community_core.create_canonical_pair('@friendships', %s, 'b')", self.name("friendships.a"))
        self.connection.notices.clear()
        self.run("SELECT community_core.create_mutual_choice('@choices', '{event}', 'chooser', 'target', %s, '@contacts')", self.name("choices.choice"))
        # A new mutual choice takes two yeses without a match for an ended match. Nobody ends a match here, so the team follows the hint.
        for call in re.findall(r"To match them all, run (.*)", "".join(self.connection.notices)):
            self.run(call)
        if "consent_view" in self.traits:
            self.run("CREATE OR REPLACE VIEW side.pay_consents WITH (security_invoker) AS"
                     " SELECT id AS user_id, 'benchmarks' AS category, @users.shares_salary AS enabled FROM @users")
        self.run("SELECT community_core.create_benchmark('pay', 'SELECT id AS subject, @users.salary AS value, now() AS observed_at, city"
                 " FROM @users', '{city}', consent => %s, watch => %s)",
                 "side.pay_consents" if "consent_view" in self.traits else self.spell("@consents"), json.dumps({self.spell("@users"): "id"}))
        for schema in sorted({self.schemas[table] for table in self.tables}):
            exclude = [f"{self.name('users')}.{self.name('users.health_note')}"] if schema == self.schemas["users"] else []
            tables = [self.name(table) for table in self.tables if self.schemas[table] == schema]
            self.run("SELECT community_core.audit_tables(%s, %s, exclude => %s)", tables if self.is_recorded else None, schema, exclude)
        self.is_recorded = True
        if self.declares_people:
            self.run("SELECT community_core.declare_people('@users')")
            self.run("SELECT community_core.set_option(tgrelid, 'erase_after', '0') FROM pg_trigger, pg_class log"
                     " WHERE tgname = 'audit_append' AND log.oid = tgrelid AND relname = 'audit_log' AND pg_has_role(relowner, 'USAGE')")
            of_posts = {"comments.post_id": "holds => 'nobody'", "photos.post_id": "holds => 'parent', exported => false"}
            for column, answer in {**dict.fromkeys(PARTIES, "exported => false"), **of_posts}.items():
                self.run(f"SELECT community_core.declare_personal_data('@{column.split('.')[0]}', %s, {answer})", self.name(column))

    def migrate(self, sql: str) -> None:
        """One transaction. If it is refused, the team puts the hint's call before it, and its create calls after it."""
        first: list[str] = []
        while True:
            try:
                self.run(";".join(["BEGIN", *first, sql]))
                if first:
                    self.attach()
                self.run("COMMIT")
                return
            except psycopg2.Error as error:
                self.run("ROLLBACK")
                calls = re.findall(r"((?:drop|stop|undeclare|audit)_\w+\('.*?\))", error.diag.message_hint or "")
                advice = [f"SELECT community_core.{call}" for call in calls]
                if "view side.pay_" in str(error):
                    advice = ["DROP VIEW IF EXISTS side.pay_source, side.pay_consents"]
                if set(advice) <= set(first):
                    raise
                first += advice

    def end_deployment(self) -> None:
        if "repeats_audit_tables" in self.traits:
            self.run("SELECT community_core.audit_tables(schema => s) FROM unnest(%s) s", sorted(set(self.schemas.values())))

    def write(self, table: str, sql: str, *values: Any) -> bool:
        try:
            self.run(sql, *values)
            return True
        except psycopg2.Error as error:
            self.breaches.append(Breach("writes", table, str(error).splitlines()[0]))
            return False

    def insert(self, table: str, person: int, number: int | None = None, **row: Any) -> None:
        """The body of each row is a marker that says whose it is."""
        if table in self.tables:
            number = next(self.numbers) if number is None else number
            row.update(id=self.key(number), body=f"mark:{person}:{table}:{number}")
            columns = ", ".join(f"@{table}.{column}" for column in row)
            self.write(table, f"INSERT INTO @{table} ({columns}) VALUES %s ON CONFLICT DO NOTHING", tuple(row.values()))

    def sign_up(self, person: int) -> None:
        consents = person in self.consenting
        self.insert("users", person, person, health_note="excluded:users", salary=40000 + 3000 * (person % 7), city=person // 5, shares_salary=consents)
        self.insert("consents", person, user_id=self.key(person), category="benchmarks", enabled=consents)

    def take_part(self, person: int) -> None:
        me, host, post = self.key(person), self.key(HOST), next(self.numbers)
        self.insert("posts", HOST, HOST, user_id=host)
        self.insert("posts", person, post, user_id=me)
        self.insert("photos", person, post_id=self.key(post))
        self.insert("comments", person, user_id=me, post_id=self.key(HOST), score=post)
        self.insert("diaries", person, user_id=me)
        for one, other in (me, host), (host, me):
            if "orders_pairs" not in self.traits or (len(one), one) < (len(other), other):
                self.insert("friendships", person, a=one, b=other)
            self.insert("choices", person, event=post, chooser=one, target=other, choice=True)

    def fill(self) -> None:
        for person in [*sorted(self.consenting), HOST]:
            self.sign_up(person)
        for person in range(0, 5 * CITIES, 5):
            self.take_part(person)
        self.run("DELETE FROM @friendships WHERE a > b")  # Before the pair is attached, nothing orders them.

    def edit(self) -> None:
        for table in self.tables:
            self.write(table, f"UPDATE @{table} SET @{table}.body = @{table}.body || '0' WHERE @{table}.body ~ '^mark:[0-9]*[05]:'")
        self.logged |= self.markers_in_logs()

    def delete(self, person: int) -> None:
        sql = "DELETE FROM @users WHERE id = ME"
        if "cascades" not in self.traits or "deletes_by_hand" in self.traits:
            tests = {"users": "= ME", "posts": "IN (SELECT id FROM @posts WHERE @posts.user_id = ME)"}
            sql = "".join(f"DELETE FROM @{column.split('.')[0]} WHERE @{column} {tests[parent]};" for column, parent in self.parents.items()) + sql
        if self.write("users", sql.replace("= ME", f"= '{self.key(person)}'")):
            self.deleted.add(person)
            self.consenting.discard(person)

    def markers_in_logs(self) -> set[str]:
        logs = self.run("SELECT attrelid::regclass::text FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE (attname, relkind) = ('new_data', 'r')")
        texts = [self.run(f"SELECT string_agg(entry::text, ' ') FROM {log} AS entry") for (log,) in logs]
        return set(re.findall(r"mark:\d+:\w+:\d+|excluded:\w+", str(texts)))

    def let_a_day_pass(self) -> None:
        """Daily work becomes due because the times at which it last ran move back."""
        self.run("CALL community_core.maintain()")
        times = self.run("SELECT attrelid::regclass::text, attname FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relkind = 'r'"
                         " AND atttypid = 'timestamptz'::regtype AND attname NOT IN ('ended_at', 'erased_at')"
                         " AND (relnamespace = 'community_state'::regnamespace OR relname = 'pay_benchmark')")
        self.as_superuser(";".join(f"UPDATE {table} SET {column} = {column} - interval '25 hours'" for table, column in times))
        self.run("CALL community_core.maintain()")

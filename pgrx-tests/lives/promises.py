"""Compares the data with each promise, and decides whether status() names a broken one."""
import re
from typing import Any

import psycopg2
from application import Breach, Life

# A row of status() whose check begins with one of these words speaks only of the promises beside it. Any other check may name any promise.
TOPICS = {"personal_data": "erasure exclusion", "benchmark": "consent", "counter|rollup": "rollup", "match": "match",
          "audit|recording": "erasure exclusion history feed undo seals writes", "index|erasure_index|benchmark_accuracy": ""}


def expect_none(life: Life, promise: str, table: str, detail: str, sql: str, *values: Any) -> bool:
    try:
        if not life.run(sql, *values):
            return True
    except psycopg2.Error as error:
        detail = str(error).splitlines()[0]
    life.breaches.append(Breach(promise, table, detail))
    return False


def undo_older_entries(life: Life) -> None:
    """Undoing an older entry restores its logged values, warns or refuses."""
    for table, entry, values in life.older_entries:
        life.connection.notices.clear()
        try:
            life.run(f"SELECT community_core.undo_transaction('@{table}', %s)", entry)
        except psycopg2.Error as error:
            if error.pgcode in (None, "XX000"):
                raise
            life.refused_undos += 1
            continue
        if not any(notice.startswith("WARNING") for notice in life.connection.notices):
            columns = ", ".join(f"@{table}.{column}" for column in values)
            expect_none(life, "older undo", table, "the undo did not restore the logged values",
                        f"SELECT WHERE NOT EXISTS (SELECT FROM @{table} WHERE ({columns}) = %s)", tuple(values.values()))


def check(life: Life) -> None:
    expect_none(life, "rollup", "posts", "differs from a recount", "SELECT FROM @posts p WHERE (SELECT (count(*), max(@comments.score))"
                     " IS DISTINCT FROM (p.@posts.comment_count, p.@posts.top_score) FROM @comments WHERE @comments.post_id = p.id)")
    expect_none(life, "consent", "users", "a person without consent is published", "SELECT FROM side.pay WHERE contributors >"
                     " (SELECT count(*) FROM unnest(%s::int[]) n WHERE city IS NULL OR city = (n / 5)::text)", list(life.consenting))
    expect_none(life, "pair", "friendships", "a pair is stored twice",
                     "SELECT FROM @friendships GROUP BY least(@friendships.a, b), greatest(@friendships.a, b) HAVING count(*) > 1")
    expect_none(life, "match", "choices", "both said yes, and have no match", "SELECT event, least(chooser, target), greatest(chooser, target)"
                     " FROM @choices WHERE @choices.choice GROUP BY 1, 2, 3 HAVING count(*) = 2 EXCEPT SELECT event, a, b FROM @contacts")
    found = life.markers_in_logs()
    for marker in sorted(found | life.logged):
        kind, *parts = marker.split(":")
        if kind == "excluded" and marker in found:
            life.breaches.append(Breach("exclusion", parts[0], "an excluded value is in the log"))
        elif kind == "mark" and marker in found and int(parts[0]) in life.deleted:
            life.breaches.append(Breach("erasure", parts[1], "a deleted person's value is in the log"))
        elif kind == "mark" and marker not in found and int(parts[0]) not in life.deleted:
            life.breaches.append(Breach("history", parts[1], "a living person's entry is gone"))
    for table in life.tables:
        newest = f"SELECT id FROM @{table} ORDER BY @{table}.body ~ '^mark:[0-9]{{4}}' DESC, @{table}.body DESC LIMIT 1"
        entry = f"SELECT entry FROM community_core.audit_feed('@{table}', page_size => 1) WHERE changes::text ~ 'fresh'"
        if (life.run(newest) and life.write(table, f"UPDATE @{table} SET @{table}.body = 'fresh' WHERE id = ({newest})")
                and expect_none(life, "feed", table, "a fresh write is not in the feed", f"SELECT WHERE NOT EXISTS ({entry})")):
            expect_none(life, "undo", table, "the undo left the write", f"SELECT community_core.undo_transaction('@{table}', ({entry}));"
                             f" SELECT FROM @{table} WHERE @{table}.body = 'fresh'")
    undo_older_entries(life)
    expect_none(life, "seals", "audit_log", "the log does not verify", "SELECT FROM community_core.verify_audit()")


def is_named(life: Life, breach: Breach, warnings: list[tuple[str, str]]) -> bool:
    if breach.promise == "older undo":
        return False  # Only the call itself can warn in time.
    above = ["users", "posts"] if breach.table == "photos" else ["users"]
    unerased = [table for table in above if breach._replace(table=table) in life.breaches]  # Naming such a parent is enough.
    rule = {"rollup": ["comments"], "consent": ["consents", "side.pay"], "match": ["contacts"], "erasure": unerased}
    names = [breach.table, *map(life.name, [breach.table, *rule.get(breach.promise, [])])]
    return any(re.search(rf"\b({'|'.join(names)})\b", text) for check, text in warnings
               if all(breach.promise in promises for prefix, promises in TOPICS.items() if re.match(prefix, check)))

"""Reads changes from the audit log."""

import uuid
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from django.conf import settings
from django.db import DataError, ProgrammingError, transaction

from ..database import query

VERBS = {"INSERT": "added", "UPDATE": "changed", "DELETE": "deleted", "TRUNCATE": "emptied"}
# Of a changed text that is longer than this, only the changed part and some characters around it are shown.
LONG_TEXT = 200
SURROUNDING_CHARACTERS = 40
# The context of the admin's own writes is one of these and a random id. The extension recognizes an undo by the first two words.
UNDO_CONTEXT = "undo of changes, request "
RESTORE_CONTEXT = "restore of a row, request "

# The database turns each value into text. Python would round decimals, and cannot parse deeply nested JSON.
FEED = """
SELECT entry, changed_at, actor, context, transaction_id, table_name, key, operation, changes IS NOT NULL,
       ARRAY(SELECT ARRAY[name, pair ->> 0, pair ->> 1] FROM jsonb_each(changes) AS columns (name, pair)),
       ARRAY(SELECT ARRAY[name, array_to_string(name || path, ' › '), old_value::text, new_value::text]
             FROM jsonb_each(changes) AS columns (name, pair), community_core.json_changes(pair -> 0, pair -> 1)
             WHERE jsonb_typeof(pair -> 0) = 'object' AND jsonb_typeof(pair -> 1) = 'object')
FROM community_core.audit_feed(%s{filters})"""
SAME_ROW = """
SELECT ARRAY(SELECT entry FROM community_core.audit_feed(
                 %s, key => shown.key, transaction_id => shown.transaction_id, since => shown.at, page_size => NULL)
             WHERE changed_at = shown.at)
FROM unnest(%s::text[], %s::text[], %s::timestamptz[]) WITH ORDINALITY AS shown (key, transaction_id, at, number)
ORDER BY number"""


class ColumnChange(NamedTuple):
    name: str
    old: str | None
    new: str | None

    def trimmed(self) -> "ColumnChange":
        """Replaces the common beginning and end of two long texts with an ellipsis."""
        name, old, new = self
        if old is None or new is None or max(len(old), len(new)) <= LONG_TEXT:
            return self
        same_start = common_length(old, new)
        same_end = common_length(old[same_start:][::-1], new[same_start:][::-1])
        start = max(same_start - SURROUNDING_CHARACTERS, 0)
        end = max(same_end - SURROUNDING_CHARACTERS, 0)

        def trim(text: str) -> str:
            return ("…" if start else "") + text[start : len(text) - end] + ("…" if end else "")

        return ColumnChange(name, trim(old), trim(new))


def common_length(first: str, second: str) -> int:
    shorter = min(len(first), len(second))
    return next((index for index in range(shorter) if first[index] != second[index]), shorter)


@dataclass
class Change:
    """One row of audit_feed."""

    entry: str
    time: datetime
    actor: str | None
    context: str | None
    transaction_id: str | None
    table: str
    key: str | None
    operation: str
    # An erased entry and a TRUNCATE have none.
    has_values: bool
    texts: list[tuple[str, str | None, str | None]]
    # The column, the path, and the old and new JSON of each changed key in a JSON object.
    json_texts: list[tuple[str, str, str | None, str | None]] = field(default_factory=list)

    def action_id(self) -> object:
        """Identifies the request. Outside a request, it identifies the transaction."""
        return request_id(self.context) or (self.transaction_id, self.time)

    def verb(self) -> str:
        return VERBS.get(self.operation, self.operation)

    def columns(self) -> list[ColumnChange]:
        return [ColumnChange(*texts) for texts in self.texts]

    def changed_keys(self, column: ColumnChange) -> list[ColumnChange]:
        return [
            ColumnChange(path, old or "(missing)", new or "(missing)")
            for name, path, old, new in self.json_texts
            if name == column.name
        ]

    def shown_columns(self) -> list[ColumnChange]:
        """Omits the unchanged keys of a JSON object, and the id and the NULLs of an added or deleted row."""
        if self.operation == "UPDATE":
            return [shown.trimmed() for column in self.columns() for shown in self.changed_keys(column) or [column]]
        return [column for column in self.columns() if column.name != "id" and column.old != column.new]


def log_name() -> str:
    return getattr(settings, "AUDIT_LOG", "public_audit.audit_log")


def read_feed(using: str, target: str, **filters: object) -> list[Change]:
    sql = FEED.format(filters="".join(f", {name} => %s" for name in filters))
    with transaction.atomic(using):
        return [Change(*row) for row in query(using, sql, target, *filters.values())]


def count_earlier_in_action(using: str, target: str, change: Change, **filters: object) -> int:
    """Counts the changes of the same request or transaction that precede `change`."""
    if context := request_id(change.context):
        filters["context"] = context
    elif change.transaction_id:
        filters |= {"transaction_id": change.transaction_id, "since": change.time}
    else:
        return 0
    filters |= {"before": change.entry, "page_size": None}
    arguments = "".join(f", {name} => %s" for name in filters)
    with transaction.atomic(using):
        [(count,)] = query(using, f"SELECT count(*) FROM community_core.audit_feed(%s{arguments})", target, *filters.values())
    return int(count)


def request_id(context: str | None) -> str | None:
    """Returns the context if it is a request's. Another one, such as "nightly job", may cover years of changes."""
    try:
        uuid.UUID((context or "").removeprefix(UNDO_CONTEXT).removeprefix(RESTORE_CONTEXT))
    except ValueError:
        return None
    return context


def are_committed_versions(using: str, changes: list[Change]) -> list[bool]:
    """Checks for each change of one table that restore_row would write a version that was committed.

    That is the last one of its transaction. A DELETE gives the row as it found it, so it has to be the first change.
    """
    try:
        all_entries = entries_of_rows_in_transactions(using, changes)
    except (DataError, ProgrammingError):  # The table is dropped or no longer recorded, or a key has another type today.
        return [len(changes) > 1 and are_committed_versions(using, [change])[0] for change in changes]
    return [
        change.entry in (entries[:1] if change.operation == "DELETE" else entries[-1:])
        for change, entries in zip(changes, all_entries)
    ]


def entries_of_rows_in_transactions(using: str, changes: list[Change]) -> list[list[str]]:
    """Returns for each change of one table the entries of its row in its transaction, in the order of the changes."""
    table = changes[0].table
    keys = [change.key for change in changes]
    transaction_ids = [change.transaction_id for change in changes]
    times = [change.time for change in changes]
    with transaction.atomic(using):
        found = [entries for (entries,) in query(using, SAME_ROW, table, keys, transaction_ids, times)]
        for index, entries in enumerate(found):
            if len(entries) > 1:
                # If a trigger writes the row again, only the history has the right order.
                ordered = "SELECT entry FROM community_core.audit_history(%s, %s) WHERE entry = ANY (%s)"
                found[index] = [entry for (entry,) in query(using, ordered, table, keys[index], entries)]
    return found

"""Prepares the changes of `audit_feed` for a page."""

import json
import uuid
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from django.db import DataError, ProgrammingError, transaction

from ..database import query, query_atomically
from ..history import Change, audit_feed

VERBS = {"INSERT": "added", "UPDATE": "changed", "DELETE": "deleted", "TRUNCATE": "emptied"}
# Of a changed text that is longer than this, only the changed part and some characters around it are shown.
LONG_TEXT = 200
SURROUNDING_CHARACTERS = 40
# The context of the admin's own writes is one of these and a random id. The extension recognizes an undo by the first two words.
UNDO_CONTEXT = "undo of changes, request "
RESTORE_CONTEXT = "restore of a row, request "

JSON_CHANGES = """
SELECT ARRAY(SELECT ARRAY[array_to_string(name || path, ' › '), old_value::text, new_value::text]
             FROM community_core.json_changes(old::jsonb, new::jsonb))
FROM unnest(%s::text[], %s::text[], %s::text[]) WITH ORDINALITY AS objects (name, old, new, number)
ORDER BY number"""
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


def plain_text(value: str) -> str | None:
    """Removes the quotes from a JSON string. Other values stay as the database has written them."""
    if value == "null":
        return None
    return str(json.loads(value)) if value.startswith('"') else value


@dataclass
class ShownChange(Change):
    # For each column that is a JSON object before and after the change, the keys that differ.
    changed_keys: dict[str, list[ColumnChange]] = field(default_factory=dict)

    def has_values(self) -> bool:
        return self.changes is not None

    def action_id(self) -> object:
        """Identifies the request. Outside a request, it identifies the transaction."""
        return request_id(self.context) or (self.transaction_id, self.changed_at)

    def verb(self) -> str:
        return VERBS.get(self.operation, self.operation)

    def columns(self) -> list[ColumnChange]:
        return [ColumnChange(name, plain_text(old), plain_text(new)) for name, (old, new) in self._json.items()]

    def shown_columns(self) -> list[ColumnChange]:
        """Omits the unchanged keys of a JSON object, and the id and the NULLs of an added or deleted row."""
        if self.operation == "UPDATE":
            return [shown.trimmed() for column in self.columns() for shown in self.changed_keys.get(column.name) or [column]]
        return [column for column in self.columns() if column.name != "id" and column.old != column.new]


def read_feed(using: str, target: str, **filters: Any) -> list[ShownChange]:
    """`filters` are arguments of `audit_feed`."""
    changes = [ShownChange(**vars(change)) for change in audit_feed(target, using=using, **filters).changes]
    objects = [
        (change, name, old, new)
        for change in changes
        for name, (old, new) in change._json.items()
        if old.startswith("{") and new.startswith("{")
    ]
    if objects:
        owners, names, olds, news = (list(values) for values in zip(*objects))
        for change, name, (keys,) in zip(owners, names, query_atomically(using, JSON_CHANGES, names, olds, news)):
            change.changed_keys[name] = [ColumnChange(path, old or "(missing)", new or "(missing)") for path, old, new in keys]
    return changes


def request_id(context: str | None) -> str | None:
    """Returns the context if it is a request's. Another one, such as "nightly job", may cover years of changes."""
    try:
        uuid.UUID((context or "").removeprefix(UNDO_CONTEXT).removeprefix(RESTORE_CONTEXT))
    except ValueError:
        return None
    return context


def are_committed_versions(using: str, changes: list[ShownChange]) -> list[bool]:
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


def entries_of_rows_in_transactions(using: str, changes: list[ShownChange]) -> list[list[str]]:
    """Returns for each change of one table the entries of its row in its transaction, in the order of the changes."""
    table = changes[0].table_name
    keys = [change.key for change in changes]
    transaction_ids = [change.transaction_id for change in changes]
    times = [change.changed_at for change in changes]
    with transaction.atomic(using):
        found = [entries for (entries,) in query(using, SAME_ROW, table, keys, transaction_ids, times)]
        for index, entries in enumerate(found):
            if len(entries) > 1:
                # If a trigger writes the row again, only the history has the right order.
                ordered = "SELECT entry FROM community_core.audit_history(%s, %s) WHERE entry = ANY (%s)"
                found[index] = [entry for (entry,) in query(using, ordered, table, keys[index], entries)]
    return found

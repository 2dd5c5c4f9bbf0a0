"""Reads changes from the audit log."""

import uuid
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from django.conf import settings
from django.db import DataError, ProgrammingError, transaction

from ..database import query

VERBS = {"INSERT": "added", "UPDATE": "changed", "DELETE": "deleted", "TRUNCATE": "emptied"}

# The database turns each value into text. Python would round decimals, and cannot parse deeply nested JSON.
FEED = """
SELECT entry, changed_at, actor, context, transaction_id, table_name, key, operation, changes IS NOT NULL,
       ARRAY(SELECT ARRAY[name, pair ->> 0, pair ->> 1] FROM jsonb_each(changes) AS columns (name, pair))
FROM community_core.audit_feed(%s{filters})"""


class ColumnChange(NamedTuple):
    name: str
    old: str | None
    new: str | None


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

    def verb(self) -> str:
        return VERBS.get(self.operation, self.operation)

    def columns(self) -> list[ColumnChange]:
        return [ColumnChange(*texts) for texts in self.texts]

    def shown_columns(self) -> list[ColumnChange]:
        """Leaves out the id and the NULLs of an added or deleted row."""
        if self.operation == "UPDATE":
            return self.columns()
        return [column for column in self.columns() if column.name != "id" and column.old != column.new]


def log_name() -> str:
    return getattr(settings, "AUDIT_LOG", "public_audit.audit_log")


def read_feed(using: str, target: str, **filters: object) -> list[Change]:
    sql = FEED.format(filters="".join(f", {name} => %s" for name in filters))
    with transaction.atomic(using):
        return [Change(*row) for row in query(using, sql, target, *filters.values())]


def request_id(context: str | None) -> str | None:
    """Returns the context if it is a request's. Another one, such as "nightly job", may cover years of changes."""
    try:
        uuid.UUID(context or "")
    except ValueError:
        return None
    return context


def is_committed_version(using: str, change: Change) -> bool:
    """Checks that restore_row would write a version that was committed.

    That is the last one of its transaction. A DELETE gives the row as it found it, so it has to be the first change.
    """
    if change.key is None or not change.has_values:
        return False
    try:
        entries = entries_of_row_in_transaction(using, change)
    except (DataError, ProgrammingError):  # The table is dropped or no longer recorded.
        return False
    return change.entry in (entries[:1] if change.operation == "DELETE" else entries[-1:])


def entries_of_row_in_transaction(using: str, change: Change) -> list[str]:
    """Returns them in the order of the changes."""
    same_row = """SELECT entry FROM community_core.audit_feed(
                      %s, key => %s, transaction_id => %s, since => %s, page_size => NULL)
                  WHERE changed_at = %s"""
    with transaction.atomic(using):
        rows = query(using, same_row, change.table, change.key, change.transaction_id, change.time, change.time)
        if len(rows) > 1:
            # If a trigger writes the row again, only the history has the right order.
            ordered = "SELECT entry FROM community_core.audit_history(%s, %s) WHERE entry = ANY (%s)"
            rows = query(using, ordered, change.table, change.key, [entry for (entry,) in rows])
    return [entry for (entry,) in rows]

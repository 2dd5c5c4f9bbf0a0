"""Restores *orphans*: deleted rows that refer to a row which is gone, such as a page whose last editor has left.

`revert_changes` empties such a reference only under ON DELETE SET NULL, which Django's keys do not have in the database.
So if the user asks for it, `undo_changes` undoes the request instead. A column in its argument `keep_later` keeps
a later value in an existing row, and gets NULL in a restored row if the referenced row is missing.
"""

from collections import defaultdict
from dataclasses import replace

from django.db import DatabaseError
from django.db.models import CASCADE, ForeignKey

from ..database import query
from .feed import log_name
from .names import model_of
from .outcomes import EMPTIED, PARTIAL, WRITTEN, RevertLine

UNDO = """SELECT table_name, key, operation, kept
          FROM community_core.undo_changes(%s, entry => %s, context => %s, keep_later => %s::text[], skip => %s::text[])"""
OPTIONAL_KEYS = """SELECT DISTINCT attname::text
                   FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                   WHERE conrelid = %s::regclass AND contype = 'f' AND confdeltype <> 'c' AND NOT attnotnull"""
# Checks whether the last change of one of the rows, apart from the running undo, belongs to another request.
HAS_LATER_CHANGE = """
SELECT EXISTS (
    SELECT FROM (SELECT DISTINCT last.transaction_id, last.changed_at
                 FROM unnest(%s::text[], %s::text[]) AS restored (name, key),
                      LATERAL (SELECT * FROM community_core.audit_feed(name::regclass, restored.key, page_size => NULL)
                               WHERE changed_at <> now() LIMIT 1) last) last
    WHERE NOT EXISTS (
        SELECT FROM community_core.audit_feed(
            %s, transaction_id => last.transaction_id, since => last.changed_at, page_size => NULL)
        WHERE entry = %s OR context = %s))"""
# The outcomes that a missing row can cause.
ORPHANED = ("erased", "parent missing", "stays with parent")
WOULD_OVERWRITE = "That would overwrite a later change."
DELETED_AGAIN = "A row was restored and deleted again since. To get it back, undo that deletion."


def is_orphan(line: RevertLine) -> bool:
    return line.action == "restore" and line.outcome in ORPHANED


def columns_to_empty(using: str, lines: list[RevertLine]) -> list[str]:
    """Returns the optional foreign keys of the tables that have orphans, as items of `keep_later`."""
    tables = {line.table for line in lines if is_orphan(line)}
    return [
        f"{unquoted(table)}.{column}"
        for table in sorted(tables)
        for (column,) in query(using, OPTIONAL_KEYS, table)
        if not cascades_in_django(table, column)
    ]


def cascades_in_django(table: str, column: str) -> bool:
    """An orphan with a cascading key stays deleted, because Django would have deleted it with its parent anyway."""
    model = model_of(table)
    fields = model._meta.concrete_fields if model else ()
    return any(
        isinstance(field, ForeignKey) and field.column == column and field.remote_field.on_delete is CASCADE
        for field in fields
    )


def undo_with_orphans(
    using: str, table: str, entry: str | None, context: str | None, planned: list[RevertLine]
) -> list[RevertLine]:
    """Undoes the request, and returns the `planned` lines of `revert_changes` with what has happened to them."""
    # Maps each written row to the columns that have kept a later value, or got NULL.
    written: dict[tuple[str, str | None], set[str]] = defaultdict(set)
    for name, key, operation, kept in query(using, UNDO, table, entry, context, *keep_later_and_skip(using, planned)):
        if operation:
            written[name, key].update(kept)

    # The outcome of an orphan does not tell whether somebody has restored it in the meantime, and deleted it on purpose.
    restored = [line for line in planned if is_orphan(line) and line.key and (line.table, line.key) in written]
    names, keys = [line.table for line in restored], [line.key for line in restored]
    if query(using, HAS_LATER_CHANGE, names, keys, log_name(), entry, context) == [(True,)]:
        raise DatabaseError(DELETED_AGAIN)
    return [line_after_undo(line, written.get((line.table, line.key))) for line in planned]


def keep_later_and_skip(using: str, planned: list[RevertLine]) -> tuple[list[str], list[str]]:
    """Returns the arguments with which `undo_changes` keeps the later changes that the revert has found."""
    tables = {line.table for line in planned if line.outcome not in ("already reverted", "not audited")}
    keep_later = {f"{unquoted(name)}.*" for name in tables} | set(columns_to_empty(using, planned))
    for line in planned:
        if line.table in tables and line.outcome not in (*WRITTEN, *ORPHANED):
            keep_later.update(f"{unquoted(line.table)}.{column}" for column in line.columns)

    # Skip the finished tables too. `undo_changes` takes an already restored row for a conflict, and omits its children.
    skip = {unquoted(line.table) for line in planned if line.table not in tables}
    return sorted(keep_later), sorted(skip)


def line_after_undo(line: RevertLine, kept: set[str] | None) -> RevertLine:
    """`kept` is None if the line's row was not written."""
    if line.outcome == "already reverted":
        return line
    if kept is None or kept.intersection(line.columns):
        return replace(line, outcome="stays with another change", confirm_with=PARTIAL) if line.outcome in WRITTEN else line
    if line.outcome not in (*WRITTEN, *ORPHANED):
        # Unlike a revert, `undo_changes` does not notice that a value was put back and then changed again.
        raise DatabaseError(WOULD_OVERWRITE)
    if line.outcome in WRITTEN:
        return line
    if line.action == "restore" and kept:
        return replace(line, outcome="reference emptied", columns=sorted(kept), confirm_with=EMPTIED)
    return replace(line, outcome="reverted", later_entry=None, later_actor=None, confirm_with=None)


def unquoted(table: str) -> str:
    return table.replace('"', "")

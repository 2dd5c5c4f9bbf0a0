"""Restores *orphans*: deleted rows that refer to a row which is gone, such as a page whose last editor has left.

`revert_changes` empties such a reference only under ON DELETE SET NULL, which Django's keys do not have in the database.
`undo_changes` empties the columns that it is given. So if the user asks for it, that function undoes the request instead.
"""

from collections import defaultdict
from dataclasses import replace

from django.db import DatabaseError
from django.db.models import CASCADE, ForeignKey

from ..database import query
from .names import model_of
from .outcomes import EMPTIED, PARTIAL, WRITTEN, RevertLine

UNDO = """SELECT table_name, key, operation, kept
          FROM community_core.undo_changes(%s, entry => %s, context => %s, keep_later => %s::text[], skip => %s::text[])"""
OPTIONAL_KEYS = """SELECT DISTINCT attname::text
                   FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                   WHERE conrelid = %s::regclass AND contype = 'f' AND confdeltype <> 'c' AND NOT attnotnull"""
# The outcomes that a missing row can cause.
ORPHANED = ("erased", "parent missing", "stays with parent")
WOULD_OVERWRITE = "These rows cannot be restored without overwriting a later change."


def columns_to_empty(using: str, lines: list[RevertLine]) -> list[str]:
    """Returns the optional foreign keys of the tables that may have orphans, as items of `keep_later`."""
    tables = {line.table for line in lines if line.action == "restore" and line.outcome in ORPHANED}
    return [
        f"{unquoted(table)}.{column}"
        for table in sorted(tables)
        for (column,) in query(using, OPTIONAL_KEYS, table)
        if not cascades_in_django(table, column)
    ]


def cascades_in_django(table: str, column: str) -> bool:
    """Such a row must stay deleted: had it still existed, it would have been deleted with its parent."""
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
    # A row that stays in `undo_changes` holds back its children, even if it stays because it is already restored.
    open_lines = [line for line in planned if line.outcome not in ("already reverted", "not audited")]
    tables = {line.table for line in open_lines}
    skip = sorted({unquoted(line.table) for line in planned if line.table not in tables})
    keep_later = {f"{unquoted(name)}.*" for name in tables} | set(columns_to_empty(using, planned))
    for line in planned:
        if line.table in tables and line.outcome not in (*WRITTEN, *ORPHANED):
            keep_later.update(f"{unquoted(line.table)}.{column}" for column in line.columns)

    # Has each written row, with the columns that it has kept or got NULL for.
    written: dict[tuple[str, str | None], set[str]] = defaultdict(set)
    for name, key, operation, kept in query(using, UNDO, table, entry, context, sorted(keep_later), skip):
        if operation:
            written[name, key].update(kept)
    return [line_after_undo(line, written.get((line.table, line.key))) for line in planned]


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

"""Chooses the references that may be emptied in *orphans*: deleted rows that refer to a row which is gone, such as a page
whose last editor has left.

`revert_changes` empties such a reference under ON DELETE SET NULL, which Django's keys do not have in the database.
So if the user asks for it, the admin passes items such as `set null pages.updated_by_id` in the argument `confirm`.
"""

from django.db.models import CASCADE, ForeignKey

from ..database import query
from ..tables import model_of
from ..undo import RevertLine

OPTIONAL_KEYS = """SELECT DISTINCT attname::text
                   FROM pg_constraint JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                   WHERE conrelid = %s::regclass AND contype = 'f' AND confdeltype <> 'c' AND NOT attnotnull"""
# The outcomes that a missing row can cause.
ORPHANED = ("erased", "erasure waiting", "parent missing", "stays with parent")


def set_null_items(using: str, lines: list[RevertLine]) -> list[str]:
    """Returns an item of `confirm` for each optional foreign key of the tables that have orphans."""
    tables = {line.table_name for line in lines if line.action == "restore" and line.outcome in ORPHANED}
    return [
        "set null {}.{}".format(table.replace('"', ""), column)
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

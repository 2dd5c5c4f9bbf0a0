"""Reads changes from the audit log."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from django.db.models import Model

from .database import parse_json, query_atomically
from .tables import Table, database_of, key_of, model_of, sql_name_of

FEED = """
SELECT entry, changed_at, version_at, actor, context, transaction_id, table_name, key, operation, changes IS NOT NULL,
       ARRAY(SELECT ARRAY[name, (pair -> 0)::text, (pair -> 1)::text] FROM jsonb_each(changes) AS columns (name, pair))
FROM community_core.audit_feed(%s, key => %s, actor => %s, context => %s, operation => %s, since => %s,
                               transaction_id => %s, before => %s, page_size => %s)"""


@dataclass
class Change:
    """One change of one row."""

    # Identifies the change in `revert_changes` and `restore_row`.
    entry: str
    # The start of the transaction.
    changed_at: datetime
    # The time from which the SQL function `audit_row_at` shows the change.
    version_at: datetime
    actor: str | None
    context: str | None
    transaction_id: str | None
    table_name: str
    key: str | None
    # INSERT, UPDATE, DELETE or TRUNCATE.
    operation: str
    # The old and the new value of each changed column. An erased entry and a TRUNCATE have None.
    changes: dict[str, tuple[Any, Any]] | None
    # The same values as JSON text, which the admin shows.
    _json: dict[str, tuple[str, str]] = field(repr=False)

    @property
    def model(self) -> type[Model] | None:
        return model_of(self.table_name)


@dataclass
class Page:
    changes: list[Change]
    # The argument `before` for the next page, or None on the last one.
    next: str | None


def row_history(row: Model | Table, pk: object = None, *, using: str | None = None) -> list[Change]:
    """Returns all changes of one row, newest first.

    Args:
        row: An instance, or a model if `pk` is given. The row may have been deleted.

    Example:
        row_history(topic)[0].changes["title"]
    """
    using = database_of(row, using)
    return audit_feed(sql_name_of(row, using), pk=key_of(row, pk, using), page_size=None, using=using).changes


def audit_feed(
    model: Table | Model | None = None,
    *,
    pk: object = None,
    actor: object = None,
    context: str | None = None,
    operation: str | None = None,
    since: datetime | None = None,
    transaction_id: str | None = None,
    before: str | None = None,
    page_size: int | None = 50,
    using: str | None = None,
) -> Page:
    """Returns a page of changes, newest first. A filter that is None is not applied.

    Args:
        model: A model, an instance for the changes of its row, or None for the whole log.
        actor: A user or an id.
        before: The `next` of the previous page.
        page_size: None means all changes. A bulk entry is never split, so it can make a page longer.

    Example:
        first = audit_feed(Topic, actor=request.user)
        second = audit_feed(Topic, actor=request.user, before=first.next)
    """
    using = database_of(model, using)
    table = sql_name_of(model, using)
    key = key_of(model or table, pk, using) if pk is not None or isinstance(model, Model) else None
    rows = query_atomically(using, FEED, table, key, actor_id_of(actor), context, operation, since, transaction_id, before, page_size)

    changes = [change_of(row) for row in rows]
    is_full = page_size is not None and len(changes) >= page_size
    return Page(changes, changes[-1].entry if changes and is_full else None)


def actor_id_of(actor: object) -> str | None:
    if actor is None:
        return None
    actor_id = getattr(actor, "pk", actor)
    if actor_id is None:
        # Without the filter, an anonymous visitor would get everybody's changes.
        raise ValueError(f"Cannot filter by the actor {actor}, which has no primary key.")
    return str(actor_id)


def change_of(row: Any) -> Change:
    entry, changed_at, version_at, actor, context, transaction_id, table_name, key, operation, has_values, columns = row
    texts = {name: (old, new) for name, old, new in columns}
    values = {name: (parse_json(old), parse_json(new)) for name, old, new in columns} if has_values else None
    return Change(entry, changed_at, version_at, actor, context, transaction_id, table_name, key, operation, values, texts)

"""Reverts requests and restores rows."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from django.db import DatabaseError
from django.db.models import Model

from .database import diagnostic_of, json_text, parse_json, query_atomically
from .tables import Table, database_of, key_of, model_of, sql_name_of

REVERT = """SELECT table_name, key, action, columns, outcome, later_entry, later_actor, later_context, confirm_with
            FROM community_core.revert_changes(%s, entry => %s, context => %s, dry_run => %s, confirm => %s::text[])"""
RESTORE = """SELECT key, value::text
             FROM jsonb_each(community_core.restore_row(%s, %s, %s, overrides => %s::jsonb, before => %s))"""
# The beginning of the only refusal that a confirmation ends. Those that none ends have the same SQLSTATE.
UNCONFIRMED = "the revert must be confirmed"


@dataclass
class RevertLine:
    """What a revert does to one row, or why a part of its change stays."""

    table_name: str
    key: str | None
    # restore, remove or update.
    action: str
    columns: list[str]
    # Such as `reverted` or `changed since`. Later releases may add values.
    outcome: str
    # These three describe the later change that is in the way.
    later_entry: str | None
    later_actor: str | None
    later_context: str | None
    # The item of `confirm` that this line needs, such as `partial`.
    confirm_with: str | None

    @property
    def model(self) -> type[Model] | None:
        return model_of(self.table_name)


class ConfirmationRequired(Exception):
    """`revert_changes` has changed nothing, and the caller's transaction is still usable.

    Attributes:
        items: The argument `confirm` with which the same call succeeds. It includes the items that were passed.
        lines: The preview, which shows the user what these items accept.
    """

    def __init__(self, items: list[str], lines: list[RevertLine]) -> None:
        super().__init__(items, lines)
        self.items = items
        self.lines = lines

    def __str__(self) -> str:
        return f"The revert must be confirmed with {self.items}."


def preview_revert(
    model: Table | None = None,
    *,
    context: str | None = None,
    entry: str | Iterable[str] | None = None,
    confirm: Iterable[str] = (),
    using: str | None = None,
) -> list[RevertLine]:
    """Returns what `revert_changes` would do with the same arguments. It changes nothing, and needs no confirmation."""
    return call_revert(model, context, entry_text(entry), items_of(confirm), using, dry_run=True)


def revert_changes(
    model: Table | None = None,
    *,
    context: str | None = None,
    entry: str | Iterable[str] | None = None,
    confirm: Iterable[str] = (),
    using: str | None = None,
) -> list[RevertLine]:
    """Reverts a request or a transaction, and keeps all later changes. No `save()` method or signal runs.

    Args:
        model: The model that the request was about. None reverts whatever can be reverted.
        context: The request's context. Pass either this or `entry`. A name that a job reuses selects all its runs.
        entry: An entry of the transaction, or one of each of several transactions.
        confirm: The `items` of a `ConfirmationRequired` that the user has accepted.

    Raises:
        ConfirmationRequired: Something would stay, or the result would be inexact.
        DatabaseError: Any other refusal, for example if later changes leave nothing to revert.

    Example:
        revert_changes(Topic, entry=row_history(topic)[0].entry)
    """
    entry = entry_text(entry)
    confirm = items_of(confirm)
    try:
        return call_revert(model, context, entry, confirm, using, dry_run=False)
    except DatabaseError as error:
        diagnostic = diagnostic_of(error)
        if not (diagnostic and (diagnostic.message_primary or "").startswith(UNCONFIRMED)):
            raise
        lines = call_revert(model, context, entry, confirm, using, dry_run=True)
        needed = [line.confirm_with for line in lines if line.confirm_with]
        raise ConfirmationRequired(list(dict.fromkeys(confirm + needed)), lines) from error


def restore_row(
    row: Model | Table,
    pk: object = None,
    *,
    entry: str,
    overrides: Mapping[str, object] | None = None,
    before: bool = False,
    using: str | None = None,
) -> dict[str, Any]:
    """Resets one row to the version of an entry, overwrites later changes, and returns the row's columns.

    An instance keeps its values until you call `refresh_from_db()`.

    Args:
        row: An instance, or a model if `pk` is given. A deleted row is inserted again.
        overrides: Values by column name, which supply or replace those of the version.
        before: Restores the row as it was before the entry's change.

    Example:
        restore_row(topic, entry=row_history(topic)[-1].entry)
    """
    using = database_of(row, using)
    values = json_text(overrides or {})
    columns = query_atomically(using, RESTORE, sql_name_of(row, using), key_of(row, pk, using), entry, values, before)
    return {name: parse_json(text) for name, text in columns}


def items_of(confirm: Iterable[str]) -> list[str]:
    return [confirm] if isinstance(confirm, str) else list(confirm)


def entry_text(entry: str | Iterable[str] | None) -> str | None:
    if entry is None or isinstance(entry, str):
        return entry
    return "{" + ",".join(json.dumps(one) for one in entry) + "}"


def call_revert(
    model: Table | None, context: str | None, entry: str | None, confirm: list[str], using: str | None, *, dry_run: bool
) -> list[RevertLine]:
    using = database_of(model, using)
    rows = query_atomically(using, REVERT, sql_name_of(model, using), entry, context, dry_run, confirm)
    return [RevertLine(*row) for row in rows]

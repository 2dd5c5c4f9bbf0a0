"""Decides which versions of a row get the button Restore.

restore_row writes one row of one table. The admin offers it only where that restores the whole object.
"""

from collections import defaultdict
from datetime import datetime

from django.db import DataError, ProgrammingError, connections
from django.db.models import Model

from .actions import Action, Line
from .feed import ShownChange, are_committed_versions, read_feed

# Limits the work for a busy many-to-many table. A version that is older than these changes is not offered.
MOST_LINK_CHANGES = 1000


def offer_restores(using: str, actions: list[Action]) -> None:
    lines = [line for action in actions for line in action.lines]
    versions = Versions(using, min((line.change.changed_at for line in lines), default=None))
    by_table: dict[str, list[Line]] = defaultdict(list)
    for line in lines:
        if line.change.key is not None and line.change.has_values() and versions.is_whole_object(line.change):
            by_table[line.change.table_name].append(line)

    for of_table in by_table.values():
        for line, is_committed in zip(of_table, are_committed_versions(using, [line.change for line in of_table])):
            line.can_restore = is_committed


class Versions:
    """Checks the changes of one page, none of which is older than `since`."""

    def __init__(self, using: str, since: datetime | None) -> None:
        self.using = using
        self.since = since
        self.link_changes: dict[str, list[ShownChange]] = {}

    def is_whole_object(self, change: ShownChange) -> bool:
        model = change.model
        return model is None or not (uses_table_inheritance(model) or self.has_other_links_now(model, change))

    def has_other_links_now(self, model: type[Model], version: ShownChange) -> bool:
        for field in model._meta.many_to_many:
            through = field.remote_field.through
            # An explicit `through` model has its own history, like any model with a foreign key.
            if through is None or not through._meta.auto_created:
                continue
            links = [link for link in self.changes_of(through._meta.db_table) if link.changed_at >= version.changed_at]
            if len(links) >= MOST_LINK_CHANGES:
                return True
            # The links that were saved with a version belong to it. Those deleted with the row would not return.
            if version.operation != "DELETE":
                links = [link for link in links if link.action_id() != version.action_id()]
            if any(refers_to(link, field.m2m_column_name(), version.key) for link in links):
                return True
        return False

    def changes_of(self, table: str) -> list[ShownChange]:
        if table not in self.link_changes:
            target = connections[self.using].ops.quote_name(table)
            try:
                self.link_changes[table] = read_feed(self.using, target, since=self.since, page_size=MOST_LINK_CHANGES)
            except (DataError, ProgrammingError):  # The table is not audited, so it is no part of any version.
                self.link_changes[table] = []
        return self.link_changes[table]


def uses_table_inheritance(model: type[Model]) -> bool:
    return bool(model._meta.parents) or any(relation.parent_link for relation in model._meta.related_objects)


def refers_to(link: ShownChange, column_name: str, key: str | None) -> bool:
    return any(column.name == column_name and key in (column.old, column.new) for column in link.columns())

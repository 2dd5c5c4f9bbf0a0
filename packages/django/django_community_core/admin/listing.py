"""Reads one page of the log, and counts what its requests have on later pages."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Model

from ..database import query_atomically
from .feed import ShownChange, read_feed, request_id
from .names import live_rows_by_key

PAGE_SIZE = 50

# These two queries ask about many requests or rows at once, and do not fetch their values.
ON_LATER_PAGES = """
SELECT number, count(*), array_agg(ARRAY[key, entry]) FILTER (WHERE %s)
FROM unnest(%s::text[], %s::text[], %s::timestamptz[]) WITH ORDINALITY AS actions (request, transaction, began_at, number),
     community_core.audit_feed(%s, context => request, transaction_id => transaction, since => began_at,
                               key => %s, actor => %s, operation => %s, before => %s, page_size => NULL)
GROUP BY number"""
DELETIONS = """SELECT key, entry FROM community_core.audit_feed(%s, operation => 'DELETE', since => %s, page_size => NULL)
               WHERE key = ANY (%s)"""

# The key of a deleted row, and the entry of its deletion.
Deletion = tuple[str | None, str]


@dataclass
class Listing:
    using: str
    # The SQL name of a table or of the log.
    target: str
    key: str | None = None
    actor: str | None = None
    # Lists only the rows of this model that are deleted now, each with its last deletion.
    deleted_model: type[Model] | None = None

    def operation(self) -> str | None:
        return "DELETE" if self.deleted_model else None

    def read_page(self, before: str | None) -> tuple[list[ShownChange], str | None]:
        """Returns the changes, and the entry after which the next page begins."""
        shown: list[ShownChange] = []
        while True:
            changes = read_feed(
                self.using, self.target, pk=self.key, actor=self.actor, operation=self.operation(), before=before, page_size=PAGE_SIZE
            )
            before = changes[-1].entry if len(changes) >= PAGE_SIZE else None
            if changes and self.deleted_model:
                since = min(change.changed_at for change in changes)
                current = self.current_deletions(self.deleted_model, [(change.key, change.entry) for change in changes], since)
                changes = [change for change in changes if (change.key, change.entry) in current]
            shown += changes
            if before is None or len(shown) >= PAGE_SIZE:
                return shown, before

    def count_on_later_pages(self, changes: list[ShownChange], before: str) -> Counter[object]:
        """Counts by `action_id`. Concurrent requests alternate in the log, so any request of a page can continue on the next."""
        of_actions = {change.action_id(): change for change in changes if request_id(change.context) or change.transaction_id}
        requests = [request_id(change.context) for change in of_actions.values()]
        transactions = [None if request else change.transaction_id for request, change in zip(requests, of_actions.values())]
        times = [None if request else change.changed_at for request, change in zip(requests, of_actions.values())]
        filters = (self.target, self.key, self.actor, self.operation(), before)
        found = query_atomically(self.using, ON_LATER_PAGES, bool(self.deleted_model), requests, transactions, times, *filters)

        action_ids = list(of_actions)
        counts: Counter[object] = Counter()
        for number, count, deletions in found:
            if self.deleted_model:
                count = len(self.current_deletions(self.deleted_model, [(key, entry) for key, entry in deletions], since=None))
            counts[action_ids[number - 1]] = count
        return counts

    def current_deletions(self, model: type[Model], deletions: Iterable[Deletion], since: datetime | None) -> set[Deletion]:
        """Omits the deletions of rows that are back, or were deleted again. None of `deletions` may be older than `since`."""
        deletions = set(deletions)
        live = live_rows_by_key(self.using, model, (key for key, _entry in deletions))
        gone = {(key, entry) for key, entry in deletions if key not in live}
        keys = [key for key, _entry in gone if key is not None]

        last_entries: dict[str | None, str] = {}
        for key, entry in query_atomically(self.using, DELETIONS, self.target, since, keys) if keys else []:
            last_entries.setdefault(key, entry)
        return {(key, entry) for key, entry in gone if last_entries.get(key, entry) == entry}

"""Does what the buttons Undo and Restore ask."""

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from django.db import connections
from django.http import QueryDict

from ..actor import acting
from ..database import query
from .feed import Change, log_name, read_feed, request_id

UNDO_TRANSACTION = "SELECT count(*) FROM community_core.undo_transaction(%s, %s)"
# Under autocommit a request has several transactions. The feed lists the newest first, as an undo needs them.
REQUEST = """SELECT transaction_id, table_name, entry
             FROM community_core.audit_feed(%s, context => %s, page_size => NULL)"""


@dataclass
class Outcome:
    changes: list[Change]
    warnings: list[str]


def take_back(using: str, user: object, form: QueryDict) -> Outcome:
    """Writes in the caller's open transaction, which a preview rolls back."""
    with acting(user) as context, collecting_warnings(using) as warnings:
        undo_or_restore(using, form)
        # Django's foreign keys would wait for a commit, which a preview never reaches.
        connections[using].check_constraints()
    [(start,)] = query(using, "SELECT now()")
    return Outcome(read_feed(using, log_name(), context=context, since=start, page_size=None), warnings)


def undo_or_restore(using: str, form: QueryDict) -> None:
    if "key" in form:
        query(using, "SELECT community_core.restore_row(%s, %s, %s)", form.get("table"), form["key"], form.get("entry"))
    elif context := request_id(form.get("context")):
        entries = query(using, REQUEST, log_name(), context)
        transactions = {transaction_id: (table, entry) for transaction_id, table, entry in entries}
        for table, entry in transactions.values():
            query(using, UNDO_TRANSACTION, table, entry)
    else:
        query(using, UNDO_TRANSACTION, form.get("table"), form.get("entry"))


def explain(diagnostic: Any) -> str:
    return "\n".join(filter(None, (diagnostic.message_primary, diagnostic.message_detail, diagnostic.message_hint)))


@contextmanager
def collecting_warnings(using: str) -> Iterator[list[str]]:
    """Yields a list that has the database's warnings once the block ends. Django discards them."""
    query(using, "SELECT set_config('client_min_messages', 'warning', true)")
    driver = connections[using].connection
    is_psycopg3 = hasattr(driver, "add_notice_handler")
    warnings: list[str] = []

    def collect(diagnostic: Any) -> None:
        warnings.append(explain(diagnostic))

    if is_psycopg3:
        driver.add_notice_handler(collect)
    else:
        driver.notices = deque()  # psycopg2 cuts a plain list to 50 messages.
    try:
        yield warnings
    finally:
        if is_psycopg3:
            driver.remove_notice_handler(collect)
        else:
            warnings.extend(notice.partition(":")[2].strip() for notice in driver.notices)
            driver.notices = []

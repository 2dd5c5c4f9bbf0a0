"""Turns the database's errors and warnings into text for a page."""

import re
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.db import DatabaseError, connections

from ..database import diagnostic_of, query

LATER_CHANGES = "If later changes are in the way, undo them first."
# The database explains these refusals with table names and SQL arguments. The preview's table shows the same rows.
ADMIN_REFUSALS = {
    "none of the remaining changes": f"None of the remaining changes can be reverted. {LATER_CHANGES}",
    "none of the changes to the target": f"The change that the request was about cannot be undone. {LATER_CHANGES}",
}
OVERRIDES_HINT = "The admin cannot restore this version exactly. Try the button Undo, which can ask for a confirmation."
MISSING_PARENT = "This would leave a reference to a row that does not exist. If that row was deleted, restore it first."
FOREIGN_KEY_VIOLATION = "23503"
# The hint for a table whose changes cannot be undone at all. Such a call has no result that could offer the table.
SKIP_HINT = re.compile(r"To revert only the other tables, .* ARRAY\['skip (.*)'\]\.")


def explain(diagnostic: Any) -> str:
    return "\n".join(filter(None, (diagnostic.message_primary, diagnostic.message_detail, diagnostic.message_hint)))


def detail_of(error: DatabaseError) -> str:
    diagnostic = diagnostic_of(error)
    return (diagnostic and diagnostic.message_detail) or ""


def skippable_tables_of(error: DatabaseError) -> list[str]:
    diagnostic = diagnostic_of(error)
    offer = SKIP_HINT.fullmatch((diagnostic and diagnostic.message_hint) or "")
    return [offer[1].replace("''", "'")] if offer else []


def reason_of(error: DatabaseError) -> str:
    diagnostic = diagnostic_of(error)
    reason = (diagnostic and explain(diagnostic)) or str(error)
    if diagnostic and diagnostic.sqlstate == FOREIGN_KEY_VIOLATION:
        return f"{MISSING_PARENT}\n{detail_of(error)}"
    if diagnostic and (diagnostic.message_hint or "").startswith(("Pass the value that", "Write the values that")):
        return reason.removesuffix(diagnostic.message_hint) + OVERRIDES_HINT
    if skippable_tables_of(error):
        return reason.removesuffix(diagnostic.message_hint).rstrip()
    for beginning, refusal in ADMIN_REFUSALS.items():
        if reason.startswith(beginning):
            return refusal
    return reason


@contextmanager
def collecting_warnings(using: str, warnings: list[str]) -> Iterator[None]:
    """Adds the database's warnings to the list by the end of the block. Django discards them."""
    query(using, "SELECT set_config('client_min_messages', 'warning', true)")
    driver = connections[using].connection
    is_psycopg3 = hasattr(driver, "add_notice_handler")

    def collect(diagnostic: Any) -> None:
        warnings.append(explain(diagnostic))

    if is_psycopg3:
        driver.add_notice_handler(collect)
    else:
        driver.notices = deque()  # psycopg2 cuts a plain list to 50 messages.
    try:
        yield
    finally:
        if is_psycopg3:
            driver.remove_notice_handler(collect)
        else:
            warnings.extend(notice.partition(":")[2].strip() for notice in driver.notices)
            driver.notices = []

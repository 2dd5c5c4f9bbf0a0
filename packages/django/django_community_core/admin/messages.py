"""Turns the database's errors and warnings into text for a page."""

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django.db import DatabaseError, connections

from ..database import query

# The hints of these refusals advise SQL arguments, such as dry_run, so the admin has its own.
ADMIN_HINTS = {
    "the revert must be confirmed": "Nothing was changed. Check the new preview, and tick its boxes.",
    "none of the remaining changes": "First undo the later changes that are in the way.",
    "none of the changes to the target": "To undo the other changes anyway, choose “No particular model” in the preview.",
}
OVERRIDES_HINT = "The admin cannot restore this version exactly. Try the button Undo, which can ask for a confirmation."
MISSING_PARENT = "This would leave a reference to a row that does not exist. If that row was deleted, restore it first."
FOREIGN_KEY_VIOLATION = "23503"


def explain(diagnostic: Any) -> str:
    return "\n".join(filter(None, (diagnostic.message_primary, diagnostic.message_detail, diagnostic.message_hint)))


def detail_of(error: DatabaseError) -> str:
    diagnostic = getattr(error.__cause__, "diag", None)
    return (diagnostic and diagnostic.message_detail) or ""


def reason_of(error: DatabaseError) -> str:
    diagnostic = getattr(error.__cause__, "diag", None)
    reason = (diagnostic and explain(diagnostic)) or str(error)
    if diagnostic and diagnostic.sqlstate == FOREIGN_KEY_VIOLATION:
        return f"{MISSING_PARENT}\n{detail_of(error)}"
    if diagnostic and (diagnostic.message_hint or "").startswith(("Pass the value that", "Write the values that")):
        return reason.removesuffix(diagnostic.message_hint) + OVERRIDES_HINT
    for beginning, hint in ADMIN_HINTS.items():
        if diagnostic and diagnostic.message_hint and reason.startswith(beginning):
            return reason.removesuffix(diagnostic.message_hint) + hint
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

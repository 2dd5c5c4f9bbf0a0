"""Runs this app's own queries."""

import json
from collections.abc import Mapping
from decimal import Decimal
from typing import Any

from django.db import DatabaseError, connections, transaction


def query(using: str, sql: str, *values: Any) -> list[Any]:
    with connections[using].cursor() as cursor:
        cursor.execute(sql, values)
        return list(cursor.fetchall())


def query_atomically(using: str, sql: str, *values: Any) -> list[Any]:
    """Leaves the caller's transaction usable if the query fails."""
    with transaction.atomic(using):
        return query(using, sql, *values)


def diagnostic_of(error: DatabaseError) -> Any:
    """Returns the fields of the server's message, which both drivers name alike, or None."""
    return getattr(error.__cause__, "diag", None)


def parse_json(text: str) -> Any:
    """Keeps all digits of a decimal. Returns the text if Python cannot parse it, so that one value fails no whole page."""
    try:
        return json.loads(text, parse_float=Decimal)
    except (RecursionError, ValueError):  # PostgreSQL allows deeper nesting and longer integers than Python does.
        return text


def json_text(value: object) -> str:
    """Writes a Decimal as a number. `json.dumps` could only make it a string, which would change a JSON document."""
    if isinstance(value, Mapping):
        return "{" + ",".join(f"{json.dumps(str(key))}:{json_text(part)}" for key, part in value.items()) + "}"
    if isinstance(value, list | tuple):
        return "[" + ",".join(json_text(part) for part in value) + "]"
    if isinstance(value, Decimal) and value.is_finite():
        return str(value)
    return json.dumps(value, default=str)


def is_postgres(using: str) -> bool:
    return bool(connections[using].vendor == "postgresql")


def has_extension(using: str) -> bool:
    return is_postgres(using) and bool(query(using, "SELECT 1 FROM pg_extension WHERE extname = 'community_core'"))

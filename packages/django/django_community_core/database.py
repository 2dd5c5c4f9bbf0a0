"""Runs this app's own queries."""

from typing import Any

from django.db import connections


def query(using: str, sql: str, *values: Any) -> list[Any]:
    with connections[using].cursor() as cursor:
        cursor.execute(sql, values)
        return list(cursor.fetchall())


def is_postgres(using: str) -> bool:
    return bool(connections[using].vendor == "postgresql")


def has_extension(using: str) -> bool:
    return is_postgres(using) and bool(query(using, "SELECT 1 FROM pg_extension WHERE extname = 'community_core'"))

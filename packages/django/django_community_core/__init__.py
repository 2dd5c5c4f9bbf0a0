"""Connects Django to the audit log of the PostgreSQL extension community_core."""

from .actor import acting

__all__ = ["acting"]

"""Forwards to the app django_community_core, for projects that import this file. New code imports the app itself.

Install packages/django, and add "django_community_core" to INSTALLED_APPS.
"""

from functools import partial

from django.db import DEFAULT_DB_ALIAS
from django_community_core.admin import HistoryAdmin, HistoryMixin, add_history
from django_community_core.admin.feed import Change, log_name, read_feed
from django_community_core.admin.pages import PAGE_SIZE
from django_community_core.database import query
from django_community_core.middleware import actor_middleware

__all__ = [
    "LOG", "PAGE_SIZE", "SET_ACTOR", "Change", "HistoryAdmin", "HistoryMixin",
    "actor_middleware", "add_history", "feed", "sql",
]

LOG = log_name()
SET_ACTOR = "SELECT set_config('request.jwt.claims', %s, false), set_config('community_core.audit_context', %s, false)"

feed = partial(read_feed, DEFAULT_DB_ALIAS)
sql = partial(query, DEFAULT_DB_ALIAS)

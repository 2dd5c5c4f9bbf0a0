"""Adds history and undo to Django's admin. The rest of the app works without this part.

`pages` has the views. They read the log through `feed`, find people and rows through `names`, and write through `undo`.
"""

from .pages import HistoryAdmin, HistoryMixin, add_history

__all__ = ["HistoryAdmin", "HistoryMixin", "add_history"]

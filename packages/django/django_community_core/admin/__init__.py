"""Adds history and undo to Django's admin. The rest of the app works without this part.

`pages` has the views. They read the log through `listing` and `feed`, find people and rows through `names`, and write through `undo`.
`outcomes` arranges the preview of an undo, `versions` decides where Restore is offered, and `edits` reads Django's own history.
"""

from .pages import HistoryAdmin, HistoryMixin, add_history

__all__ = ["HistoryAdmin", "HistoryMixin", "add_history"]

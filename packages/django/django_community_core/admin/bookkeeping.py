"""Recognizes a save that changed nothing but a column such as `updated_at`."""

import re
from typing import Any

from django.db.models import DateField, Field, IntegerField

from .feed import ShownChange

FILLER_WORDS = {"at", "on", "date", "time", "last"}


def changes_only_bookkeeping(change: ShownChange) -> bool:
    model = change.model
    if model is None or change.operation != "UPDATE" or not change.columns():
        return False
    bookkeeping = {field.column for field in model._meta.concrete_fields if is_bookkeeping(field)}
    return all(column.name in bookkeeping for column in change.columns())


def is_bookkeeping(field: "Field[Any, Any]") -> bool:
    """Accepts `auto_now` fields, and the names under "Bookkeeping columns" in docs/details/undo.md."""
    if field.primary_key:
        return False
    words = [word.lower() for word in re.findall("[A-Z]*[a-z]+|[A-Z]+", field.column or "")]
    if isinstance(field, DateField):
        meaning = [word for word in words if word not in FILLER_WORDS]
        return field.auto_now or meaning in (["updated"], ["modified"])
    return isinstance(field, IntegerField) and words == ["lock", "version"]

"""Reads Django's own history of an object, which includes many-to-many and inherited fields."""

from dataclasses import dataclass
from datetime import datetime

from django.apps import apps
from django.contrib.admin.options import get_content_type_for_model
from django.core.exceptions import ValidationError
from django.db.models import Model

from .names import Person, person_of

MOST_EDITS = 10


@dataclass
class AdminEdit:
    time: datetime
    person: Person
    message: str


def latest_admin_edits(model: type[Model], key: str, actor: str | None) -> list[AdminEdit]:
    log_entries = apps.get_model("admin", "LogEntry").objects
    entries = log_entries.filter(content_type=get_content_type_for_model(model), object_id=key)
    if actor is not None:
        try:
            entries = entries.filter(user_id=actor)
        except (ValueError, ValidationError):  # Another program's actor need not be a valid key.
            return []
    return [
        AdminEdit(
            entry.action_time,
            person_of(str(entry.user_id)),
            entry.get_change_message() or entry.get_action_flag_display(),
        )
        for entry in entries.order_by("-action_time")[:MOST_EDITS]
    ]

"""Finds the people, models and rows that entries refer to, and names them as the admin does."""

import json
from contextlib import suppress
from dataclasses import dataclass

from django.apps import apps
from django.contrib.auth import get_user_model
from django.contrib.auth.base_user import AbstractBaseUser
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import JSONField, Model, QuerySet
from django.utils.text import Truncator

from .feed import Change

LONGEST_NAME = 80


@dataclass
class Person:
    name: str
    # Finds this person in the filter. It is empty for changes without an actor.
    search_term: str


def person_of(actor: str | None, has_context: bool = False) -> Person:
    # An erasure removes the actor and the context. The entry then looks like that of a script which set neither.
    if actor is None:
        return Person("No signed-in user" if has_context else "A script or an erased user", "")
    if user := user_of(actor):
        full_name = user.get_full_name() if hasattr(user, "get_full_name") else ""
        return Person(full_name or user.get_username(), user.get_username() or actor)
    return Person(f"Unknown user {actor}", actor)


def user_of(actor: str) -> AbstractBaseUser | None:
    with suppress(ValueError, ValidationError):  # Another program's actor need not be a valid key.
        return get_user_model()._base_manager.filter(pk=actor).first()
    return None


def actor_of(search_term: str) -> str:
    """Returns the id of the user with this username. Any other text is taken as an id."""
    users = get_user_model()
    with suppress(ValueError, ValidationError):
        if user := users._base_manager.filter(**{users.USERNAME_FIELD: search_term}).first():
            return str(user.pk)
    return search_term


def models_with_tables() -> list[type[Model]]:
    return [model for model in apps.get_models(include_auto_created=True) if not model._meta.proxy]


def model_of(table: str) -> type[Model] | None:
    """Both `table` and a model's `db_table` can have a schema and quotes."""
    models = {model._meta.db_table.replace('"', ""): model for model in models_with_tables()}
    qualified = table.replace('"', "")
    return models.get(qualified) or models.get(qualified.partition(".")[2])


def live_rows(using: str, model: type[Model]) -> QuerySet[Model]:
    # Python cannot load deeply nested JSON, and few names need such a field.
    documents = [field.name for field in model._meta.concrete_fields if isinstance(field, JSONField)]
    return model._base_manager.using(using).defer(*documents)


def live_row(using: str, model: type[Model], key: str | None) -> Model | None:
    try:
        return live_rows(using, model).filter(pk=model._meta.pk.to_python(key)).first()
    except (ValueError, ValidationError):  # The key has another type today.
        return None


def logged_row(using: str, model: type[Model], change: Change) -> Model | None:
    """Builds a row from an entry that holds all of it."""
    if change.operation == "UPDATE" or not change.has_values:
        return None
    texts = {column.name: column.old if change.operation == "DELETE" else column.new for column in change.columns()}
    values: dict[str, object] = {}
    for field in model._meta.concrete_fields:
        if field.column in texts:
            text = texts[field.column]
            parse = json.loads if isinstance(field, JSONField) else field.to_python
            with suppress(ValueError, ValidationError, RecursionError):
                values[field.attname] = None if text is None else parse(text)
    return model.from_db(using, list(values), list(values.values()))


def short_name(row: Model) -> str:
    return Truncator(str(row)).chars(LONGEST_NAME)


def label_of(table: str) -> str:
    model = model_of(table)
    return table if model is None else str(model._meta.verbose_name)


def name_of_row(using: str, table: str, key: str | None, change: Change | None = None) -> str:
    """Returns a name such as `topic “Hello”`, or else `topic 42`. A deleted row takes its values from `change`."""
    model = model_of(table)
    label = label_of(table)
    if key is None:
        return label
    if model is not None:
        # `__str__` is the application's code, and can fail in any way for a row whose relations are gone.
        with suppress(Exception), transaction.atomic(using):
            row = live_row(using, model, key)
            if row is None and change is not None:
                row = logged_row(using, model, change)
            if row is not None:
                return f"{label} “{short_name(row)}”"
    return f"{label} {key}"

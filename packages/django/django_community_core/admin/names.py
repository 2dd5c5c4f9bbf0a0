"""Finds the people, models and rows that entries refer to, and names them as the admin does."""

import json
from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache

from django.apps import apps
from django.contrib.auth import get_user_model
from django.contrib.auth.base_user import AbstractBaseUser
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import JSONField, Model, QuerySet
from django.utils.text import Truncator

from .feed import Change

LONGEST_NAME = 80
# A row's table and key.
RowId = tuple[str, str | None]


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


@lru_cache(maxsize=1)
def models_by_table(_model_count: int) -> dict[str, type[Model]]:
    """The argument discards the cached result when a model is registered."""
    return {model._meta.db_table.replace('"', ""): model for model in models_with_tables()}


def model_of(table: str) -> type[Model] | None:
    """Both `table` and a model's `db_table` can have a schema and quotes."""
    models = models_by_table(len(apps.get_models(include_auto_created=True)))
    qualified = table.replace('"', "")
    return models.get(qualified) or models.get(qualified.partition(".")[2])


def live_rows(using: str, model: type[Model]) -> QuerySet[Model]:
    # Python cannot load deeply nested JSON, and few names need such a field.
    documents = [field.name for field in model._meta.concrete_fields if isinstance(field, JSONField)]
    return model._base_manager.using(using).defer(*documents)


def live_rows_by_key(using: str, model: type[Model], keys: Iterable[str | None]) -> dict[str | None, Model]:
    """Reads the rows in one query, and omits the keys that have none."""
    pks = {}
    for key in set(keys) - {None}:
        with suppress(ValueError, ValidationError):  # The key has another type today.
            pk = model._meta.pk.to_python(key)
            pks[key] = tuple(pk) if isinstance(pk, list) else pk  # A composite key is parsed as a list.
    rows = {row.pk: row for row in live_rows(using, model).filter(pk__in=pks.values())}
    return {key: rows[pk] for key, pk in pks.items() if pk in rows}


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


def names_of_rows(using: str, rows: dict[RowId, Change | None]) -> dict[RowId, str]:
    """Returns names such as `topic “Hello”`, or else `topic 42`. A deleted row takes its values from its change."""
    names: dict[RowId, str] = {}
    keys_by_table: dict[str, list[str]] = defaultdict(list)
    for table, key in rows:
        names[table, key] = label_of(table) if key is None else f"{label_of(table)} {key}"
        if key is not None:
            keys_by_table[table].append(key)

    for table, keys in keys_by_table.items():
        if (model := model_of(table)) is None:
            continue
        # A missing privilege or a custom field can make the query fail.
        with suppress(Exception), transaction.atomic(using):
            live = live_rows_by_key(using, model, keys)
            for key in keys:
                # `__str__` is the application's code, and can fail in any way for a row whose relations are gone.
                with suppress(Exception):
                    row, change = live.get(key), rows[table, key]
                    if row is None and change is not None:
                        row = logged_row(using, model, change)
                    if row is not None:
                        names[table, key] = f"{label_of(table)} “{short_name(row)}”"
    return names


def name_of_row(using: str, table: str, key: str) -> str:
    return names_of_rows(using, {(table, key): None})[table, key]

"""Finds the people, models and rows that entries refer to, and names them as the admin does."""

import json
import logging
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from django.contrib.auth import get_user_model
from django.contrib.auth.base_user import AbstractBaseUser
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import CharField, JSONField, Model, Q, QuerySet, TextField
from django.utils.text import Truncator

from ..tables import model_of
from .feed import ShownChange

logger = logging.getLogger("django_community_core")

LONGEST_NAME = 80
MOST_NAMESAKES = 10
UNKNOWN_USER = "Unknown user "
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
        return Person(name_of_user(user), user.get_username() or actor)
    return Person(UNKNOWN_USER + actor, actor)


def name_of_user(user: AbstractBaseUser) -> str:
    full_name = user.get_full_name() if hasattr(user, "get_full_name") else ""
    return str(full_name or user.get_username() or "")


def user_of(actor: str) -> AbstractBaseUser | None:
    with suppress(ValueError, ValidationError):  # Another program's actor need not be a valid key.
        return get_user_model()._base_manager.filter(pk=actor).first()
    return None


def actor_of(search_term: str) -> str:
    """Returns the id of the user who has this username, this id or the name that a page shows. Any other text is taken as an id."""
    users = get_user_model()
    with suppress(ValueError, ValidationError):
        if user := users._base_manager.filter(**{users.USERNAME_FIELD: search_term}).first():
            return str(user.pk)
    if user_of(search_term):
        return search_term

    namesakes = users_named(search_term)
    if len(namesakes) > 1:
        usernames = ", ".join(user.get_username() for user in namesakes[:MOST_NAMESAKES])
        raise ValidationError(f"Several users are called “{search_term}”. Enter one of their usernames: {usernames}.")
    return str(namesakes[0].pk) if namesakes else search_term.removeprefix(UNKNOWN_USER)


def users_named(name: str) -> list[AbstractBaseUser]:
    """`get_full_name` may join any fields, so the database can only preselect the users who have the name's longest word."""
    users = get_user_model()
    word = max(name.replace(",", " ").split(), key=len, default=name)
    has_word = Q(pk__in=[])
    for field in users._meta.concrete_fields:
        if isinstance(field, CharField | TextField) and field.name != "password":
            has_word |= Q((f"{field.name}__icontains", word))
    candidates = users._base_manager.filter(has_word).order_by("pk").iterator()
    return [user for user in candidates if name_of_user(user).casefold().split() == name.casefold().split()]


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
    rows = {row.pk: row for row in live_rows(using, model).filter(pk__in=list(pks.values()))}
    return {key: rows[pk] for key, pk in pks.items() if pk in rows}


def logged_row(using: str, model: type[Model], change: ShownChange) -> Model | None:
    """Builds a row from an entry that holds all of it."""
    if change.operation == "UPDATE" or not change.has_values():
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


@contextmanager
def reading_names(using: str, model: type[Model]) -> Iterator[None]:
    """Logs an error, such as a missing privilege or that of a custom field. The page then shows keys instead of names."""
    try:
        with transaction.atomic(using):
            yield
    except Exception:
        logger.warning("cannot read the names of rows of %s", model._meta.label, exc_info=True)


def names_of_rows(using: str, rows: dict[RowId, ShownChange | None]) -> dict[RowId, str]:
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
        with reading_names(using, model):
            live = live_rows_by_key(using, model, keys)
            for key in keys:
                row = live.get(key)
                change = rows[table, key]
                if row is None and change is not None:
                    row = logged_row(using, model, change)
                if row is not None:
                    # `__str__` is the application's code, and can fail in any way for a row whose relations are gone.
                    with suppress(Exception):
                        names[table, key] = f"{label_of(table)} “{short_name(row)}”"
    return names


def name_of_row(using: str, table: str, key: str) -> str:
    return names_of_rows(using, {(table, key): None})[table, key]

"""Translates between Django's models and the table names and keys of the extension's functions."""

import json
from functools import lru_cache
from typing import Any

from django.apps import apps
from django.conf import settings
from django.db import DEFAULT_DB_ALIAS, connections, router
from django.db.models import Model

# A model, or the SQL name of a table, such as the `table_name` of a change.
Table = type[Model] | str


def log_name() -> str:
    return getattr(settings, "AUDIT_LOG", "public_audit.audit_log")


def database_of(target: Table | Model | None, using: str | None) -> str:
    """Defaults to the database to which the model is written, because a replica may lack the newest entries."""
    if using is not None:
        return using
    if target is None or isinstance(target, str):
        return DEFAULT_DB_ALIAS
    if isinstance(target, Model):
        # `type()` would return the class of the lazy wrapper around `request.user`.
        return str(router.db_for_write(target._meta.model, instance=target))
    return str(router.db_for_write(target))


def sql_name_of(target: Table | Model | None, using: str) -> str:
    """None means the whole log."""
    if target is None:
        return log_name()
    if isinstance(target, str):
        return target
    return str(connections[using].ops.quote_name(target._meta.db_table))


def key_of(target: Table | Model, pk: object, using: str) -> str:
    """Returns a row's primary key as the log stores it. A composite key is a JSON array."""
    if isinstance(target, Model):
        if pk is not None:
            raise TypeError("Pass either an instance, or a model and a primary key.")
        pk = target.pk
    parts = list(pk) if isinstance(pk, tuple | list) else [pk]
    if any(part is None for part in parts):
        raise ValueError("The row has no primary key. For a deleted instance, pass its model and its former primary key.")

    if not isinstance(target, str):
        fields: Any = getattr(target._meta, "pk_fields", [target._meta.pk])  # Django 5.2 has added composite keys.
        # A single value for a composite key is the `key` of a change, which is JSON already.
        if len(fields) == len(parts):
            parts = [field.get_db_prep_value(part, connections[using]) for field, part in zip(fields, parts)]
    return str(parts[0]) if len(parts) == 1 else json.dumps(parts, default=str)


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

"""Finds the names that a page shows beside the values of foreign keys.

They come only from live rows. A name in the log may be outdated, or belong to a deleted person.
"""

from collections import defaultdict
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass

from django.core.exceptions import ValidationError
from django.db.models import ForeignKey, Model, Q

from .actions import Action, Line, ShownValue
from .names import live_rows, reading_names, short_name


@dataclass
class Reference:
    shown: ShownValue
    model: type[Model]
    # The primary key of `model`, or the foreign key's `to_field`.
    attribute: str
    key: object


def name_referenced_rows(using: str, actions: list[Action]) -> None:
    by_model: dict[type[Model], list[Reference]] = defaultdict(list)
    for action in actions:
        for line in action.lines:
            for reference in references_in(line):
                by_model[reference.model].append(reference)

    for model, references in by_model.items():
        with reading_names(using, model):
            names = read_names(using, model, references)
            for reference in references:
                reference.shown.row_name = names.get((reference.attribute, reference.key), "")


def references_in(line: Line) -> Iterator[Reference]:
    model = line.change.model
    if model is None:
        return
    foreign_keys = {field.column: field for field in model._meta.concrete_fields if isinstance(field, ForeignKey)}
    for column in line.columns:
        field = foreign_keys.get(column.name)
        for shown in (column.old, column.new):
            if field is None or shown.text is None:
                continue
            try:
                key = field.to_python(shown.text)
            except (ValueError, ValidationError):  # The key has another type today.
                continue
            yield Reference(shown, field.remote_field.model, field.target_field.attname, key)


def read_names(using: str, model: type[Model], references: list[Reference]) -> dict[tuple[str, object], str]:
    """Reads all referenced rows in one query, and returns their names by attribute and key."""
    keys: dict[str, set[object]] = defaultdict(set)
    for reference in references:
        keys[reference.attribute].add(reference.key)
    is_referenced = Q()
    for attribute, values in keys.items():
        is_referenced |= Q((f"{attribute}__in", values))

    names = {}
    for row in live_rows(using, model).filter(is_referenced):
        with suppress(Exception):  # `__str__` is the application's code, and can fail in any way.
            name = short_name(row)
            for attribute in keys:
                names[attribute, getattr(row, attribute)] = name
    return names

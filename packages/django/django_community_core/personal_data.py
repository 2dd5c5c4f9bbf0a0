"""Exports and erases a person. Both functions need a connection of the database's owner."""

from dataclasses import dataclass
from typing import Any

from django.db.models import Model

from .database import parse_json, query_atomically
from .tables import Table, database_of, key_of, model_of, sql_name_of

EXPORT = """SELECT table_name, ARRAY(SELECT ARRAY[key, value::text] FROM jsonb_each(data))
            FROM community_core.export_person_of(%s, %s)"""
ERASE = "SELECT table_name, erased, kept FROM community_core.erase_person(%s, %s)"


@dataclass
class ExportedRow:
    table_name: str
    # The values by column name.
    data: dict[str, Any]

    @property
    def model(self) -> type[Model] | None:
        return model_of(self.table_name)


@dataclass
class ErasedTable:
    """The numbers of a table's log entries that were erased and retained."""

    table_name: str
    erased: int
    kept: int


def export_person(person: Model | Table, pk: object = None, *, using: str | None = None) -> list[ExportedRow]:
    """Returns the rows of one person, without the columns that look like secrets.

    Args:
        person: An instance of a model that was passed to `declare_people`, or that model if `pk` is given.
        using: The alias of the owner's connection.

    Example:
        export_person(request.user, using="owner")
    """
    using = database_of(person, using)
    rows = query_atomically(using, EXPORT, sql_name_of(person, using), key_of(person, pk, using))
    return [ExportedRow(table, {name: parse_json(text) for name, text in columns}) for table, columns in rows]


def erase_person(person: Model | Table, pk: object = None, *, using: str | None = None) -> list[ErasedTable]:
    """Erases a person's values from the audit logs, which cannot be undone. Delete or anonymize the account first.

    Args:
        person: An anonymized instance, or its model if `pk` is given.
        using: The alias of the owner's connection.

    Example:
        erase_person(User, former_pk, using="owner")
    """
    using = database_of(person, using)
    return [ErasedTable(*row) for row in query_atomically(using, ERASE, sql_name_of(person, using), key_of(person, pk, using))]

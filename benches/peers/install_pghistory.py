"""Lets django-pghistory track existing tables with its default events, context table and indexes.

usage: install_pghistory.py DATABASE row|statement TABLE ...
"""

import sys

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection, models


def model_of(table: str) -> type[models.Model]:
    """Builds the model of an existing table, whose first column must be its primary key."""
    with connection.cursor() as cursor:
        columns = connection.introspection.get_table_description(cursor, table)

    fields = {}
    for column in columns:
        field_class = getattr(models, connection.introspection.get_field_type(column.type_code, column))
        fields[column.name] = field_class(primary_key=column is columns[0], null=column.null_ok)

    # pghistory adds each event model to the `models` module of an installed app. Using its own app
    # saves this script from defining one.
    meta = type("Meta", (), {"app_label": "pghistory", "db_table": table})
    return type(table, (models.Model,), {"__module__": __name__, "Meta": meta, **fields})


def main(database: str, level: str, *tables: str) -> None:
    settings.configure(
        DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": database}},
        INSTALLED_APPS=["pghistory", "pgtrigger"],
    )
    django.setup()
    call_command("migrate", verbosity=0)

    # These packages read Django's settings when they are imported.
    import pghistory
    import pgtrigger

    trigger_level = {"row": pgtrigger.Row, "statement": pgtrigger.Statement}[level]
    for table in tables:
        model = model_of(table)
        event_model = pghistory.create_event_model(
            model, level=trigger_level, abstract=False, meta={"db_table": f"{table}_event"}
        )
        with connection.schema_editor() as editor:
            editor.create_model(event_model)
    pgtrigger.install()


if __name__ == "__main__":
    main(*sys.argv[1:])

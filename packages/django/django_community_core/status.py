"""Prints the problems of status() after `migrate`, since Django hides the database's warnings."""

import sys
from typing import Any

from django.apps import AppConfig, apps
from django.db import DatabaseError, connections, transaction
from django.db.backends.base.creation import TEST_DATABASE_PREFIX

from .database import has_extension, is_postgres, query

PROBLEMS = """SELECT level, concat_ws(' ', check_name, object), detail, hint
              FROM community_core.status() WHERE level <> 'ok'"""


def print_status(app_config: AppConfig, using: str, **signal: Any) -> None:
    """Receives post_migrate. Django sends it for each app with models, and also after a flush, which has no plan."""
    senders = [config for config in apps.get_app_configs() if config.models_module]
    if "plan" not in signal or app_config is not senders[-1]:
        return
    if not is_postgres(using) or is_test_database(using) or not has_extension(using):
        return
    output = signal.get("stdout") or sys.stdout
    try:
        with transaction.atomic(using):
            problems = query(using, PROBLEMS)
    except DatabaseError as error:
        # The migrations are committed, so the command must not fail.
        output.write(f"community_core: cannot read status(): {error}\n")
        return
    for level, subject, detail, hint in problems:
        output.write(f"community_core: {level}: {subject}: {detail}\n")
        if hint:
            output.write(f"  HINT: {hint}\n")


def is_test_database(using: str) -> bool:
    settings = connections[using].settings_dict
    name = settings["NAME"] or ""
    return bool(name.startswith(TEST_DATABASE_PREFIX) or name == settings["TEST"]["NAME"])

"""Prints the extension's health report after `migrate`, since Django hides the database's warnings."""

import sys
from typing import Any

from django.apps import AppConfig, apps
from django.db import DatabaseError, connections, transaction
from django.db.backends.base.creation import TEST_DATABASE_PREFIX

from .database import has_extension, is_postgres, query

# NULL if the installed version of the extension has no doctor().
MAY_CALL_DOCTOR = "SELECT has_function_privilege(to_regprocedure('community_core.doctor()'), 'EXECUTE')"
REPORT = "SELECT * FROM community_core.doctor()"
PROBLEMS = """SELECT level, concat_ws(' ', check_name, object), detail, hint
              FROM community_core.status() WHERE level <> 'ok'"""
DROP_PAIR = """SELECT undo FROM to_regclass(%s) AS target, community_core.attachments(target)
               WHERE target IS NOT NULL AND engine = 'canonical pair'"""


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
            [(may_call_doctor,)] = query(using, MAY_CALL_DOCTOR)
            lines = doctor_lines(using) if may_call_doctor else status_lines(using)
            lines += symmetrical_pair_lines(using)
    except DatabaseError as error:
        # The migrations are committed, so the command must not fail.
        output.write(f"community_core: cannot read status(): {error}\n")
        return
    for line in lines:
        output.write(f"{line}\n")


def doctor_lines(using: str) -> list[str]:
    lines = [line for (line,) in query(using, REPORT)]
    has_problems = any(line.startswith(("Error", "Warning")) for line in lines)
    return ["community_core.doctor() reports:", "", *lines] if has_problems else []


def status_lines(using: str) -> list[str]:
    lines = []
    for level, subject, detail, hint in query(using, PROBLEMS):
        lines.append(f"community_core: {level}: {subject}: {detail}")
        if hint:
            lines.append(f"  HINT: {hint}")
    return lines


def symmetrical_pair_lines(using: str) -> list[str]:
    """Django stores a symmetrical relation as two rows, of which a canonical pair keeps one."""
    lines = []
    for model in apps.get_models():
        for field in model._meta.local_many_to_many:
            if not field.remote_field.symmetrical:
                continue
            table = connections[using].ops.quote_name(field.m2m_db_table())
            for (statement,) in query(using, DROP_PAIR, table):
                lines += [
                    f"Warning: {field} is symmetrical, but its table is a canonical pair.",
                    "  Django shows each link to only one side. Remove the pair, and then add the links again:",
                    f"    {statement};",
                ]
    return lines


def is_test_database(using: str) -> bool:
    settings = connections[using].settings_dict
    name = settings["NAME"] or ""
    return bool(name.startswith(TEST_DATABASE_PREFIX) or name == settings["TEST"]["NAME"])

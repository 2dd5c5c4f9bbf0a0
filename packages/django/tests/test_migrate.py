import subprocess
import sys
from contextlib import redirect_stdout
from io import StringIO
from unittest.mock import patch

from django.core.management import call_command
from django.db import connections
from django_community_core import status

from .support import Committed, run

BARE_PROJECT = """
import sys, django
from django.conf import settings
from django.core.management import call_command
from django.test import Client
sys.modules.update(dict.fromkeys(["psycopg", "psycopg2", "django.contrib.admin"]))
settings.configure(
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}},
    INSTALLED_APPS=["django.contrib.contenttypes", "django_community_core"],
    MIDDLEWARE=["django_community_core.middleware.actor_middleware"],
    ROOT_URLCONF=(),
)
django.setup()
call_command("migrate", verbosity=0)
print(Client().post("/").status_code)
"""


def output_of(command, using):
    with redirect_stdout(StringIO()) as output:
        call_command(command, database=using, interactive=False, verbosity=0)
    return output.getvalue()


def in_production(using):
    connections[using].ensure_connection()
    return patch.dict(connections[using].settings_dict, NAME="shop")


def doctor_replaced_by(function):
    """Checks the privilege on another function, since only a superuser could drop or revoke doctor()."""
    return patch.object(status, "MAY_CALL_DOCTOR", status.MAY_CALL_DOCTOR.replace("community_core.doctor()", function))


def sql_of(report):
    return "\n".join(line for line in report.splitlines() if line.startswith("    "))


class Migrate(Committed):
    def disable_recording(self, using):
        run("ALTER TABLE tests_note DISABLE TRIGGER USER", using)
        self.addCleanup(run, "ALTER TABLE tests_note ENABLE TRIGGER USER", using)

    def test_the_report_of_doctor_is_printed_once_until_its_sql_is_run(self):
        run("CALL community_core.maintain()", "second")
        self.disable_recording("second")
        with in_production("second"):
            report = output_of("migrate", "second")
            self.assertRegex(report, r"(?s)\nError: .*tests_note")
            self.assertEqual(report.count("community_core.doctor() reports:"), 1)
            run(sql_of(report), "second")
            self.assertEqual(output_of("migrate", "second"), "")

    def test_a_pair_on_a_symmetrical_field_is_reported_until_it_is_dropped(self):
        run("CALL community_core.maintain()", "second")
        run(
            """SELECT community_core.set_option('tests_member_friends', 'accepted', 'from_member_id');
            SELECT community_core.create_canonical_pair('tests_member_friends', 'from_member_id', 'to_member_id')""",
            "second",
        )
        with in_production("second"):
            report = output_of("migrate", "second")
            self.assertIn("tests.Member.friends is symmetrical", report)
            run(sql_of(report), "second")
            self.assertEqual(output_of("migrate", "second"), "")

    @doctor_replaced_by("pg_reload_conf()")
    def test_status_is_printed_if_doctor_is_not_granted(self):
        self.disable_recording("second")
        with in_production("second"):
            self.assertRegex(output_of("migrate", "second"), "community_core: error: .*tests_note")

    @doctor_replaced_by("community_core.missing()")
    def test_without_doctor_a_problem_is_printed_once_until_its_hint_is_run(self):
        run("CALL community_core.maintain()", "second")
        self.disable_recording("second")
        with in_production("second"):
            lines = output_of("migrate", "second").splitlines()
            self.assertRegex(lines[0], "^community_core: error: .*tests_note")
            self.assertEqual(lines.count(lines[0]), 1)
            for hint in lines[1::2]:
                run(hint.removeprefix("  HINT: "), "second")
            self.assertEqual(output_of("migrate", "second"), "")

    def test_a_flush_prints_nothing(self):
        self.disable_recording("second")
        with in_production("second"):
            self.assertEqual(output_of("flush", "second"), "")

    def test_a_test_database_prints_nothing_whatever_its_name(self):
        for using in ("default", "second"):
            self.disable_recording(using)
            self.assertEqual(output_of("migrate", using), "")

    def test_a_database_without_the_extension_prints_nothing(self):
        with in_production("without_extension"):
            self.assertEqual(output_of("migrate", "without_extension"), "")

    def test_a_failure_of_status_does_not_fail_the_command(self):
        with in_production("second"), patch.multiple(status, PROBLEMS="SELECT 1 / 0", REPORT="SELECT 1 / 0"):
            self.assertIn("cannot read status(): division by zero", output_of("migrate", "second"))

    def test_a_project_on_sqlite_needs_neither_a_driver_nor_the_admin(self):
        self.assertEqual(subprocess.check_output([sys.executable, "-c", BARE_PROJECT], text=True), "404\n")

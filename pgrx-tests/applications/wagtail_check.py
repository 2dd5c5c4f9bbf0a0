"""Sends each action to Wagtail's admin, undoes its request by one query, and compares the recorded columns of all tables."""

from django.contrib.auth.models import User
from django.db import DatabaseError, connection
from django.test import Client
from report import Report, Tables, rows, sql
from wagtail_actions import Action, all_actions

LOG = "public_audit.audit_log"
UNDO = """
SELECT DISTINCT change.transaction_id
FROM community_core.audit_feed(%s, context => %s, page_size => NULL) AS change,
     community_core.undo_transaction(change.table_name, change.entry) AS undone"""


def send(client: Client, action: Action) -> str:
    """Returns the context of the request, which must have changed something in the name of the signed-in user."""
    latest = "SELECT context, actor FROM community_core.audit_feed(%s, page_size => 1)"
    [(former, _)] = sql(latest, LOG)
    response = client.post(f"/admin/{action.path}", action.form)
    [(context, actor)] = sql(latest, LOG)
    # A form with an error comes back as a whole page.
    is_accepted = response.status_code < 400 and b"</html>" not in response.content
    if not is_accepted or context == former or actor != client.session["_auth_user_id"]:
        raise AssertionError(f"Wagtail did not {action.name}: {response}, actor {actor}")
    return context


def check_undo(report: Report, client: Client, tables: Tables, action: Action) -> None:
    before = rows(tables)
    context = send(client, action)
    try:
        transactions = sql(UNDO, LOG, context)
    except DatabaseError as error:
        report.expect_none(f"undo: {action.name}", error)
    else:
        report.expect_none(f"undo: {action.name} (transactions: {len(transactions)})", sorted(before ^ rows(tables)))


def check_erased_person(report: Report, client: Client, tables: Tables, editor: User) -> None:
    context = send(client, Action("delete a user", f"users/delete/{editor.pk}/"))
    before = rows(tables)
    try:
        sql(UNDO, LOG, context)
        fault = "it passed"
    except DatabaseError as error:
        fault = "" if error.__cause__.sqlstate == "55000" and "erased" in str(error) else str(error)
    report.expect_none("the undo of an erased person is refused", fault or before ^ rows(tables))


def main(variant: str) -> None:
    connection.settings_dict["ATOMIC_REQUESTS"] = variant == "atomic"
    tables = dict(sql("SELECT table_name, excluded FROM community_core.audit_tables() WHERE recorded"))
    sql("SELECT community_core.declare_people('auth_user'), community_core.set_option(%s, 'erase_after', '0')", LOG)
    report = Report()
    unrecorded = {name for name in connection.introspection.table_names() if f"public.{name}" not in tables}
    report.expect_none("only sessions and migrations are left out", unrecorded ^ {"django_migrations", "django_session", "wagtailadmin_editingsession"})

    author = User.objects.create_superuser("ada", "ada@example.org", "secret")
    editor = User.objects.create_user("ida", "ida@example.org", "secret")
    client = Client()
    client.force_login(author)
    for action in all_actions(author, editor):
        check_undo(report, client, tables, action)
    check_erased_person(report, client, tables, editor)
    report.finish()

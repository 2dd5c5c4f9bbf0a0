"""Undoes common mistakes with only the buttons and the advice of the pages."""

import html
import re

from django_community_core.admin.feed import read_feed

from .models import Comment, Label, Note, Revision, Ticket
from .support import Committed, run
from .test_admin import NOTES
from .test_conflicts import checkboxes, hidden_fields, staying, ticked

AUDIT = "SELECT community_core.audit_tables(tables => '{tests_ticket,tests_comment}', exclude => '{tests_ticket.view_count}')"


def import_tickets(_request=None):
    for _ in range(4):
        Ticket.objects.create().comment_set.create()


def close_tickets(_request):
    for ticket in Ticket.objects.all():
        ticket.state = "closed"
        ticket.save()
        ticket.comment_set.create()


class Mistakes(Committed):
    def setUp(self):
        super().setUp()
        run(AUDIT)
        Ticket.objects.all().delete()

    def press_undo(self):
        """Presses the button of Ada's latest request in Recent changes."""
        recent = self.client.get(f"{NOTES}/log/recent/", {"person": self.ada.username})
        return self.client.post(f"{NOTES}/log/undo/", {"context": hidden_fields(recent)["context"][0]})

    def press(self, preview, button):
        self.assertContains(preview, f'name="confirmed" value="{button}"')
        self.client.post(f"{NOTES}/log/undo/", ticked(preview))

    def delete_a_ticket(self):
        Ticket.objects.filter(pk=Comment.objects.latest("pk").ticket_id).delete()

    def test_a_bulk_edit_is_undone_after_one_of_its_rows_was_deleted(self):
        import_tickets()
        self.request(close_tickets)
        self.delete_a_ticket()
        preview = self.press_undo()
        self.assertEqual(staying(preview), [("ticket", "deleted since", ["state"])])
        self.assertContains(preview, "keep their present secrets", count=1)
        self.press(preview, "Undo the rest")
        self.assertEqual([(ticket.state, ticket.comment_set.count()) for ticket in Ticket.objects.all()], [("open", 1)] * 3)

    def test_an_import_is_undone_after_one_of_its_rows_was_deleted(self):
        older = Ticket.objects.create()
        self.request(import_tickets)
        self.delete_a_ticket()
        preview = self.press_undo()
        self.assertContains(preview, "already reverted", count=2)
        self.press(preview, "Confirm")
        self.assertEqual(list(Ticket.objects.all()), [older])

    def test_a_deletion_is_undone_after_the_statement_that_the_refusal_shows(self):
        import_tickets()
        self.request(lambda _request: Ticket.objects.all().delete())
        refusal = html.unescape(self.press_undo().content.decode())
        run(re.search("(ALTER TABLE .*) <value>", refusal)[1] + " 0")
        self.addCleanup(run, "ALTER TABLE tests_ticket ALTER view_count DROP DEFAULT")
        self.press(self.press_undo(), "Confirm")
        self.assertEqual([(ticket.view_count, ticket.comment_set.count()) for ticket in Ticket.objects.all()], [(0, 1)] * 4)

    def test_an_inexact_undo_has_a_checkbox_that_says_why(self):
        Ticket.objects.create().revision_set.create()
        self.request(lambda _request: Ticket.objects.all().delete())
        run("ALTER TABLE tests_ticket ALTER view_count SET DEFAULT 0")
        self.addCleanup(run, "ALTER TABLE tests_ticket ALTER view_count DROP DEFAULT")
        preview = self.press_undo()
        self.assertEqual(checkboxes(preview), ["inexact public.tests_ticket"])
        self.assertRegex(preview.content.decode(), "Ticket: the result can differ from the former state.*tests_revision")
        self.client.post(f"{NOTES}/log/undo/", {**ticked(preview), "confirm": []})
        self.assertFalse(Ticket.objects.exists())
        self.press(preview, "Confirm")
        self.assertTrue(Ticket.objects.exists())

    def latest_version(self, table):
        [change] = read_feed("default", table, page_size=1)
        return {"table": change.table_name, "key": change.key, "entry": change.entry}

    def test_an_edit_after_the_preview_of_a_restore_gets_a_new_preview(self):
        note = Note.objects.filter(pk=Note.objects.create(text="First").pk)
        version = self.latest_version("tests_note")
        note.update(text="Second")
        preview = self.client.post(f"{NOTES}/log/undo/", version)
        self.assertContains(preview, "Only this row is restored")
        note.update(text="Third")
        again = self.client.post(f"{NOTES}/log/undo/", ticked(preview))
        self.assertContains(again, "edited after the preview")
        self.assertEqual(note.get().text, "Third")
        self.press(again, "Confirm")
        self.assertEqual(note.get().text, "First")

    def test_a_restore_without_its_parent_is_refused_in_plain_words(self):
        Label.objects.create(note=Note.objects.create()).note.delete()
        refusal = self.client.post(f"{NOTES}/log/undo/", self.latest_version('"Odd Label"'))
        self.assertContains(refusal, "restore it first")

    def test_rows_that_are_not_audited_are_not_called_later_changes(self):
        self.request(lambda _request: Ticket.objects.create().revision_set.create())
        preview = self.press_undo()
        self.assertContains(preview, "delete or change them, and try again")
        self.assertEqual(staying(preview), [("ticket", "still referenced", [])])
        Revision.objects.all().delete()
        self.press(self.press_undo(), "Confirm")
        self.assertFalse(Ticket.objects.exists())

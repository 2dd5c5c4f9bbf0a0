"""What a person meets who clicks through the admin's pages."""

import html
import re
import threading
from unittest.mock import patch

from django.contrib.auth.models import User
from django.contrib.messages import get_messages
from django.db import connections
from django.test import Client
from django_community_core import acting, row_history
from django_community_core.admin import pages
from django_community_core.database import query

from .models import Label, Note, Place
from .support import Committed, run
from .test_admin import NOTES, PAGE_SIZE, headings
from .test_conflicts import checkboxes, hidden_fields, ticked

UNDO = f"{NOTES}/log/undo/"


def link(page, text):
    return html.unescape(re.search(rf'href="([^"]*)">{text}', page.content.decode())[1])


def last_message(response):
    return str(list(get_messages(response.wsgi_request))[-1])


class Confirming(Committed):
    def setUp(self):
        super().setUp()
        self.note = Note.objects.create(text="Old", document=1)
        self.rows = Note.objects.filter(pk=self.note.pk)
        with acting(self.bob) as self.context:
            self.rows.update(text="Wrong", document=2)

    def test_a_second_click_reports_what_the_first_has_done(self):
        self.rows.update(text="Later")
        first = row_history(self.note)[-1]
        for selection in {"context": self.context}, {"table": first.table_name, "key": first.key, "entry": first.entry}:
            form = ticked(self.client.post(UNDO, selection))
            self.client.post(UNDO, form)
            history = row_history(self.note)
            self.assertEqual(last_message(self.client.post(UNDO, form)), "Done, with 1 change. You had already confirmed this.")
            self.assertEqual(row_history(self.note), history)

    def test_a_second_click_waits_for_the_commit_of_the_first(self):
        self.rows.update(text="Later")
        form = ticked(self.client.post(UNDO, {"context": self.context}))
        other = Client()
        other.force_login(self.ada)
        responses = []

        def click_again():
            responses.append(other.post(UNDO, form))
            connections.close_all()

        second = threading.Thread(target=click_again)
        revert = pages.revert

        def revert_and_let_the_second_click_in(*arguments):
            outcome = revert(*arguments)
            second.start()
            while second.is_alive() and not query("default", "SELECT 1 FROM pg_locks WHERE NOT granted"):
                pass
            return outcome

        with patch.object(pages, "revert", revert_and_let_the_second_click_in):
            self.client.post(UNDO, form)
        second.join()
        self.assertIn("Done, with 1 change.", last_message(responses[0]))

    def test_each_preview_links_to_the_page_from_which_it_was_opened(self):
        url = f"{NOTES}/log/recent/?person={self.bob.pk}&model=tests_note"
        [back, *_others] = hidden_fields(self.client.get(url))["back"]
        self.rows.update(text="Later", document=3)
        for selection in {"context": self.context}, {"entry": "unknown"}:
            self.assertEqual(link(self.client.post(UNDO, {**selection, "back": back}), "‹ Back"), url)
        for foreign in "javascript:alert(1)", "//example.org/", "":
            self.assertEqual(link(self.client.post(UNDO, {"context": self.context, "back": foreign}), "‹ Back"), f"{NOTES}/log/recent/")

    @patch("django_community_core.admin.outcomes.MOST_OPEN_GROUPS", 1)
    def test_a_preview_of_many_models_collapses_those_without_a_conflict(self):
        self.rows.update(text="Later")
        preview = self.client.post(UNDO, {"context": self.context})
        shown, collapsed = preview.content.decode().split('<details class="log-outcomes">')
        self.assertIn("<strong>changed since", shown)
        self.assertIn("<strong>partly reverted", collapsed)

    def skip(self, preview, table):
        self.assertContains(preview, f'name="skip" value="{table}"')
        return self.client.post(UNDO, {"context": self.context, "skip": table})

    def test_a_table_that_cannot_be_undone_can_be_skipped(self):
        run("CREATE TABLE letters (id int PRIMARY KEY); SELECT community_core.audit_tables(tables => '{letters}')")
        self.addCleanup(run, "DROP TABLE letters")
        with acting(self.bob, self.context):
            run("INSERT INTO letters VALUES (1)")
        run("TRUNCATE letters")
        refused = self.client.post(UNDO, {"context": self.context})
        self.assertNotContains(refused, "revert_changes")
        self.client.post(UNDO, ticked(self.skip(refused, "public.letters")))
        self.assertEqual(self.rows.get().text, "Old")

    def test_a_ledger_that_a_trigger_writes_can_be_skipped(self):
        run("""CREATE TABLE ledger (id serial PRIMARY KEY, name text);
               CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS
                   $$BEGIN INSERT INTO ledger (name) VALUES (NEW.name); RETURN NULL; END$$;
               CREATE TRIGGER book AFTER UPDATE ON tests_place FOR EACH ROW EXECUTE FUNCTION book();
               SELECT community_core.audit_tables(tables => '{ledger}')""")
        self.addCleanup(run, "DROP FUNCTION book CASCADE; DROP TABLE ledger")
        place = Place.objects.filter(pk=Place.objects.create(name="Old").pk)
        with acting(self.bob) as self.context:
            place.update(name="Wrong")
        preview = self.client.post(UNDO, {"context": self.context})
        self.assertEqual(checkboxes(preview), ["inexact public.ledger"])
        self.assertNotContains(preview, "can be skipped")

        without_ledger = self.skip(preview, "public.ledger")
        self.assertEqual(checkboxes(without_ledger), [])
        self.client.post(UNDO, ticked(without_ledger))
        self.assertEqual(query("default", "SELECT name FROM ledger ORDER BY id"), [("Wrong",), ("Old",)])


class Lists(Committed):
    def page(self, name="recent", **filters):
        return self.client.get(f"{NOTES}/log/{name}/", {"person": self.bob.username, **filters})

    def test_the_link_of_a_person_keeps_the_model(self):
        with acting(self.bob):
            Label.objects.create(note=Note.objects.create(text="Tea"))
        page = self.page(person="", model="Odd Label")
        self.assertEqual(headings(self.client.get(f"{NOTES}/log/recent/{link(page, self.bob.username)}")), ["Label “on Tea” added"])

    def test_the_filter_accepts_the_name_that_the_page_shows(self):
        name = {"first_name": "Mary Jo", "last_name": f"Okafor{self.bob.pk}"}
        User.objects.filter(pk=self.bob.pk).update(**name)
        for user, shown in (self.bob, f"mary jo Okafor{self.bob.pk}"), (f"import {self.bob.pk}", f"Unknown user import {self.bob.pk}"):
            with acting(user):
                Note.objects.create(text=shown)
            self.assertEqual(headings(self.page(person=shown)), [f"Note “{shown}” added"])

        User.objects.filter(pk=self.ada.pk).update(**name)
        self.assertContains(self.page(person=f"Mary Jo Okafor{self.bob.pk}"), f"usernames: {self.ada.username}, {self.bob.username}.")

    def test_a_row_that_was_deleted_twice_is_listed_once_with_its_last_values(self):
        pk = Note.objects.create().pk
        for text in ("First", "Last"):
            Note.objects.update_or_create(pk=pk, defaults={"text": text})
            with acting(self.bob):
                Note.objects.filter(pk=pk).delete()
        self.assertEqual(headings(self.page("deleted")), ["Note “Last” deleted"])
        with patch(PAGE_SIZE, 1):
            self.assertEqual(headings(self.page("deleted", before=self.page("deleted").context["older"])), [])

    @patch(PAGE_SIZE, 5)
    def test_the_deleted_rows_of_a_large_request_are_all_counted_unless_they_are_back(self):
        notes = Note.objects.bulk_create(Note() for _ in range(12))
        with acting(self.bob):
            for note in notes:
                Note.objects.filter(pk=note.pk).delete()
        self.assertContains(self.page("deleted"), "9 more changes")
        notes[0].save()
        self.assertContains(self.page("deleted"), "8 more changes")

    @patch(PAGE_SIZE, 8)
    def test_requests_that_alternate_are_both_counted(self):
        with acting(None) as first, acting(None) as second:
            pass
        for context in [first, second] * 10:
            with acting(self.bob, context):
                Note.objects.create()
        self.assertContains(self.page(), "7 more changes", count=2)

    def test_an_error_that_costs_a_page_its_names_is_logged(self):
        with acting(self.bob):
            note = Note.objects.create(text="Tea")
        with patch.object(Note, "from_db", side_effect=KeyError), self.assertLogs("django_community_core"):
            self.assertEqual(headings(self.page()), [f"Note {note.pk} added"])

import html
import re
from types import SimpleNamespace
from unittest.mock import patch

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.test import RequestFactory
from django.utils.html import strip_tags
from django_community_core import acting
from django_community_core.admin.feed import read_feed

from .models import Cafe, Label, Member, Note
from .support import MIDDLEWARE, Committed, run

NOTES = "/admin/tests/note"
PAGE_SIZE = "django_community_core.admin.listing.PAGE_SIZE"


def headings(page):
    return [html.unescape(text) for text in re.findall(r'<th scope="row" title[^>]*>(.*?)</th>', page.content.decode())]


def offers(page):
    """Tells for each line whether it has the button Restore."""
    return ["Restore this version" in line for line in page.content.decode().split('<th scope="row" title')[1:]]


class Pages(Committed):
    def changes_of_bob(self, page="recent", **filters):
        return self.client.get(f"{NOTES}/log/{page}/", {"person": self.bob.username, **filters})

    def undo_latest(self, using="default", **form):
        [change] = read_feed(using, "tests_note", page_size=1)
        return self.client.post(f"{NOTES}/log/undo/", {"table": change.table_name, "entry": change.entry, **form})

    def notes_in(self, using):
        def choose(model, **_hints):
            return using if model is Note else None

        return self.settings(DATABASE_ROUTERS=[SimpleNamespace(db_for_read=choose, db_for_write=choose)])

    def test_the_filters_choose_a_person_and_a_model(self):
        with acting(self.bob):
            Label.objects.create(note=Note.objects.create(text="Tea"))
        Note.objects.create(text="Milk")
        both = ["Label “on Tea” added", "Note “Tea” added"]
        self.assertEqual(headings(self.changes_of_bob()), both)
        self.assertEqual(headings(self.changes_of_bob(person=self.bob.pk)), both)
        self.assertEqual(headings(self.changes_of_bob(model="Odd Label")), both[:1])
        self.assertContains(self.changes_of_bob(person="unknown"), "No user has the name, username or id “unknown”.")
        self.assertNotContains(self.changes_of_bob(), "django_session")
        self.assertEqual(headings(self.changes_of_bob(person="", model=""))[0], "Note “Milk” added")

    def test_a_user_model_without_is_superuser_gets_the_ordinary_pages(self):
        request = RequestFactory().get("/")
        request.user = SimpleNamespace(pk=self.ada.pk, is_active=True, is_staff=True)
        request.user.has_perm = request.user.has_module_perms = lambda *_arguments: True
        notes = admin.site._registry[Note]
        self.assertEqual(notes.changelist_view(request).status_code, 200)
        self.assertEqual(notes.history_view(request, str(Note.objects.create().pk)).status_code, 200)
        self.assertRaises(PermissionDenied, notes.recent_changes_view, request)

    def test_a_wrong_filter_shows_an_error(self):
        for filters in ({"model": "none"}, {"model": "django_session"}, {"person": "\0"}, {"before": "x"}):
            self.assertContains(self.changes_of_bob(**filters), "errornote")

    @patch(PAGE_SIZE, 1)
    def test_the_next_page_keeps_the_filters(self):
        for user, text in ((self.bob, "First"), (self.ada, "Second"), (self.bob, "Third")):
            with acting(user):
                Label.objects.create(note=Note.objects.create(text=text))
        link = re.search(r'href="([^"]*)">Older', self.changes_of_bob(model="tests_note").content.decode())[1]
        self.assertEqual(headings(self.client.get(f"{NOTES}/log/recent/{html.unescape(link)}")), ["Note “First” added"])

    @patch(PAGE_SIZE, 1)
    def test_the_deleted_rows_are_found_behind_pages_of_restored_ones(self):
        notes = [Note.objects.create(text=text) for text in ("Gone", "Back", "Back")]
        for note in notes:
            with acting(self.bob):
                Note.objects.filter(pk=note.pk).delete()
        Note.objects.bulk_create(notes[1:])
        self.assertEqual(headings(self.changes_of_bob("deleted")), ["Note “Gone” deleted"])

    @patch(PAGE_SIZE, 5)
    @patch("django_community_core.admin.actions.MOST_LINES", 6)
    def test_a_large_request_shows_its_size_and_its_preview_shows_the_parent(self):
        note = Note.objects.create(text="Parent")
        Label.objects.bulk_create(Label(note=note) for _ in range(10))
        with acting(self.bob) as context:
            for label in note.label_set.all():
                label.delete()
            note.delete()
        self.assertContains(self.changes_of_bob(), "8 more changes")
        self.assertIn("Note “Parent” will be added", headings(self.undo_latest(context=context)))

    def test_a_guest_is_told_from_an_erased_user(self):
        with acting(None):
            Note.objects.create(text="By a guest")
        with acting(self.bob):
            Note.objects.create(text="By Bob")
        run(f"SELECT community_core.erase_audit_actor('{self.bob.pk}')")
        actions = self.client.get(f"{NOTES}/log/recent/").context["actions"]
        self.assertEqual([action.people[0].name for action in actions[:2]], ["A script or an erased user", "No signed-in user"])

    def test_a_request_keeps_its_button_if_its_newest_entry_was_erased(self):
        with acting(self.bob):
            kept = Note.objects.create(text="Kept")
            erased = Note.objects.create(text="Erased")
        run(f"SELECT community_core.erase_audit_record('tests_note', '{erased.pk}')")
        page = self.changes_of_bob()
        self.assertContains(page, ">Undo</button>", count=1)
        self.assertEqual(page.context["actions"][0].undoable.key, str(kept.pk))

    def test_a_deleted_row_has_its_name_or_else_its_key(self):
        label = Label.objects.create(note=Note.objects.create(text="<b>Tea"))
        with acting(self.bob):
            label.note.delete()
        page = self.changes_of_bob()
        self.assertEqual(headings(page), ["Note “<b>Tea” deleted", f"Label {label.pk} deleted"])
        self.assertNotContains(page, "<b>")

    def test_deeply_nested_json_breaks_no_page(self):
        document = "[" * 1000 + "0.10000000000000000001" + "]" * 1000
        note = Note.objects.create(text="Deep")
        with acting(self.bob):
            run(f"UPDATE tests_note SET document = '{document}' WHERE id = {note.pk}")
            pages = [self.changes_of_bob(), self.client.get(f"{NOTES}/{note.pk}/history/")]
            run(f"DELETE FROM tests_note WHERE id = {note.pk}")
        for page in [*pages, self.changes_of_bob("deleted"), self.undo_latest()]:
            self.assertContains(page, document)
            self.assertContains(page, "Note “Deep”")
        self.assertContains(pages[1], "History of note “Deep”")

    def test_only_a_committed_version_is_offered_on_whichever_page_it_stands(self):
        note = Note.objects.create()
        with acting(self.bob), transaction.atomic():
            label = Label.objects.create()
            Label.objects.filter(pk=label.pk).update(note=note)
        self.assertEqual(offers(self.changes_of_bob()), [True, False])
        with patch(PAGE_SIZE, 1):
            self.assertEqual(offers(self.changes_of_bob(before=self.changes_of_bob().context["older"])), [False])

    def test_a_deleted_row_is_not_offered_if_its_transaction_changed_it_first(self):
        notes = [Note.objects.create(), Note.objects.create()]
        with acting(self.bob), transaction.atomic():
            Note.objects.filter(pk=notes[0].pk).update(text="Half done")
            for note in notes:
                note.delete()
        self.assertEqual(offers(self.changes_of_bob("deleted")), [True, False])

    def test_a_json_object_shows_only_its_changed_keys(self):
        note = Note.objects.create(document={"seo": {"rank": 1, "same": "unchanged"}, "gone": None})
        with acting(self.bob):
            Note.objects.filter(pk=note.pk).update(document={"seo": {"rank": "1", "same": "unchanged"}})
        page = self.changes_of_bob()
        text = " ".join(html.unescape(strip_tags(page.content.decode())).split())
        self.assertIn('document › gone: null → (missing) document › seo › rank: 1 → "1"', text)
        self.assertNotIn("unchanged", text)

    def test_the_history_shows_an_edit_of_an_inherited_field_and_offers_no_restore(self):
        with acting(self.bob):
            url = f"/admin/tests/cafe/{Cafe.objects.create(name='Old').pk}"
        self.client.post(f"{url}/change/", {"name": "New", "seats": 0})
        self.assertContains(self.client.get(f"{url}/history/"), "Changed Name.")
        self.assertEqual(offers(self.changes_of_bob()), [False, False])

    def test_the_history_shows_an_edit_of_a_many_to_many_field(self):
        url = f"/admin/tests/member/{Member.objects.create(name='Ida').pk}"
        self.client.post(f"{url}/change/", {"name": "Ida", "friends": [Member.objects.create().pk]})
        for person in ("", self.ada.username):
            self.assertContains(self.client.get(f"{url}/history/", {"person": person}), "Changed Friends.")
        for person in (self.bob.username, "unknown"):
            self.assertNotContains(self.client.get(f"{url}/history/", {"person": person}), "Changed Friends.")
        self.assertTemplateUsed(self.client.get(f"{url}/history/?p=1"), "admin/object_history.html")

    def test_a_version_is_not_offered_if_its_links_would_not_return(self):
        member = Member.objects.create()
        url = f"/admin/tests/member/{member.pk}"
        self.client.post(f"{url}/change/", {"name": "Ida", "friends": [Member.objects.create().pk]})
        Member.objects.create().friends.add(Member.objects.create())
        self.assertEqual(offers(self.client.get(f"{url}/history/")), [True, False])
        with patch("django_community_core.admin.versions.MOST_LINK_CHANGES", 1):
            self.assertEqual(offers(self.client.get(f"{url}/history/")), [False, False])
        member.delete()
        self.assertEqual(offers(self.client.get(f"{url}/history/")), [False, False, False])

    def test_a_dropped_table_is_listed_without_an_offer(self):
        table = f"gone_{self.bob.pk}"
        run(f"CREATE TABLE {table} (id int PRIMARY KEY); SELECT community_core.audit_tables(tables => '{{{table}}}')")
        with acting(self.bob):
            run(f"INSERT INTO {table} VALUES (1)")
        run(f"DROP TABLE {table}")
        self.assertEqual(offers(self.changes_of_bob()), [False])

    def test_an_undo_without_a_context_takes_back_one_transaction(self):
        kept = Note.objects.create()
        for form in ({}, {"context": ""}, {"context": "None"}):
            Note.objects.create()
            self.undo_latest(confirmed="yes", **form)
            self.assertEqual(Note.objects.latest("pk"), kept)

    def test_an_undo_writes_to_the_database_of_its_model_in_the_name_of_the_admin(self):
        with self.notes_in("second"), self.modify_settings(MIDDLEWARE={"remove": MIDDLEWARE}):
            note = Note.objects.create(text="Far")
            self.assertEqual(headings(self.undo_latest("second")), ["Note “Far” will be deleted"])
            self.undo_latest("second", confirmed="yes")
            self.assertFalse(Note.objects.filter(pk=note.pk).exists())
        self.assert_actors([None, self.ada], "second")

    def test_without_the_extension_a_row_keeps_the_history_of_django(self):
        for using in ("without_extension", "sqlite"):
            with self.notes_in(using):
                page = self.client.get(f"{NOTES}/{Note.objects.create().pk}/history/")
            self.assertTemplateUsed(page, "admin/object_history.html")

    def test_sqlite_gets_no_links(self):
        self.assertContains(self.client.get("/admin/auth/group/"), "Recent changes")
        with self.notes_in("sqlite"):
            self.assertNotContains(self.client.get(f"{NOTES}/"), "Recent changes")
            self.assertEqual(self.changes_of_bob().status_code, 404)

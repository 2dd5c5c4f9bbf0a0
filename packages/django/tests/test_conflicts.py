import html
import re

from django.db import transaction
from django_community_core import acting
from django_community_core.database import query

from .models import Draft, Label, Note, Place
from .support import SET_UP, Committed, run
from .test_admin import NOTES, headings


def hidden_fields(page):
    fields = {}
    for name, value in re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)">', page.content.decode()):
        fields.setdefault(name, []).append(html.unescape(value))
    return fields


def checkboxes(page):
    values = re.findall(r'<input type="checkbox" name="confirm" value="([^"]*)" required>', page.content.decode())
    return [html.unescape(value) for value in values]


def ticked(page):
    """Returns the form of a preview with all its checkboxes ticked."""
    return {**hidden_fields(page), "confirm": checkboxes(page), "confirmed": "yes"}


def staying(page):
    return [(group.label(), group.outcome, group.columns()) for group in page.context["groups"] if group.stays()]


class Conflicts(Committed):
    def setUp(self):
        """Makes a request of three transactions."""
        super().setUp()
        self.note = Note.objects.filter(pk=Note.objects.create(text="Old", document=1).pk)
        self.place = Place.objects.filter(pk=Place.objects.create(name="Old").pk)
        with acting(self.bob) as self.context:
            self.note.update(text="Wrong", document=2)
            self.place.update(name="Wrong")
            self.label = Label.objects.create()

    def preview(self):
        return self.client.post(f"{NOTES}/log/undo/", {"context": self.context})

    def confirm(self, preview):
        return self.client.post(f"{NOTES}/log/undo/", ticked(preview))

    def values(self):
        return (self.note.get().text, self.note.get().document, self.place.get().name)

    def test_the_preview_groups_what_stays_and_the_rest_is_undone_once_its_box_is_ticked(self):
        with acting(self.ada):
            self.note.update(text="Later")
        self.label.delete()
        preview = self.preview()
        self.assertContains(preview, 'value="Undo the rest"')
        self.assertEqual(
            [(group.label(), group.outcome, group.columns(), group.later_people()) for group in preview.context["groups"]],
            [
                ("label", "inexact", [], ["A script or an erased user"]),
                ("note", "changed since", ["text"], [self.ada.username]),
                ("place", "reverted", ["name"], []),
                ("note", "partly reverted", ["document"], []),
            ],
        )
        self.assertEqual(sorted(checkboxes(preview)), ['inexact public."Odd Label"', "partial"])
        self.assertEqual(preview.context["warnings"], [])
        self.client.post(f"{NOTES}/log/undo/", {**ticked(preview), "confirm": []})
        self.assertEqual(self.values(), ("Later", 2, "Wrong"))
        self.confirm(preview)
        self.assertEqual(self.values(), ("Later", 1, "Old"))

    def test_a_conflict_that_follows_the_preview_needs_a_new_confirmation(self):
        first = self.preview()
        self.assertContains(first, 'value="Confirm"')
        self.place.update(name="Later")
        second = self.confirm(first)
        self.assertEqual(self.values(), ("Wrong", 2, "Later"))
        self.assertEqual(staying(second), [("place", "changed since", ["name"])])

        self.note.update(text="Later")
        third = self.confirm(second)
        self.assertContains(third, "somebody has changed these rows after the preview")
        self.assertEqual(self.values(), ("Later", 2, "Later"))
        self.confirm(third)
        self.assertEqual(self.values(), ("Later", 1, "Later"))

    def test_a_refusal_has_no_table_name_and_no_sql_argument(self):
        first = self.preview()
        self.place.update(name="Later")
        second = self.confirm(first)
        self.assertIn("Check the new preview", second.context["refusal"])
        unticked = self.client.post(f"{NOTES}/log/undo/", {**ticked(second), "confirm": []})
        self.assertIn("tick its boxes", unticked.context["refusal"])
        self.note.update(text="Later", document=3)
        self.label.delete()
        refused = self.confirm(first)
        self.assertIn("undo them first", refused.context["refusal"])
        for page in second, unticked, refused:
            self.assertNotRegex(page.context["refusal"], "dry_run|confirm|partial|tests_|public")

    def test_the_preview_says_that_no_data_migration_is_repeated(self):
        run("""CREATE TABLE albums (id int PRIMARY KEY, is_private boolean);
               INSERT INTO albums VALUES (1, true), (2, true);
               SELECT community_core.audit_tables(tables => '{albums}')""")
        self.addCleanup(run, "DROP TABLE albums")
        with acting(self.bob) as deletion:
            run("DELETE FROM albums WHERE id = 1")
        with acting(self.bob) as update:
            run("UPDATE albums SET is_private = false")
        run("ALTER TABLE albums ADD visibility text DEFAULT 'public', DROP is_private")
        for self.context in deletion, update:
            self.assertContains(self.preview(), "is_private&quot; of public.albums was dropped", count=1)
        self.context = deletion
        self.assertEqual(checkboxes(self.preview()), ["inexact public.albums"])

    def test_a_table_that_is_no_longer_audited_stays(self):
        run("SELECT community_core.stop_audit_changes('tests_place')")
        self.addCleanup(run, SET_UP)
        preview = self.preview()
        self.assertEqual(staying(preview), [("place", "not audited", [])])
        self.confirm(preview)
        self.assertEqual(self.values(), ("Old", 1, "Wrong"))

    def test_a_parent_of_a_row_that_an_unaudited_table_blocks_names_no_later_change(self):
        run("SELECT community_core.stop_audit_changes('tests_draft')")
        self.addCleanup(run, SET_UP)
        with acting(self.bob) as self.context:
            Draft.objects.create(slug=self.context, label=Label.objects.create(note=Note.objects.create()))
        preview = self.preview()
        self.assertEqual(staying(preview), [("label", "still referenced", []), ("note", "still referenced", [])])
        self.assertFalse(any(group.later_people() for group in preview.context["groups"]))

    def test_a_request_that_added_a_row_of_the_pages_model_is_about_it_until_the_user_chooses_another(self):
        with acting(self.bob) as self.context:
            added = Note.objects.create()
            self.place.update(name="Worse")
        Label.objects.create(note=added)
        preview = self.preview()
        self.assertIn(("place", "stays with transaction", ["name"]), staying(preview))
        self.assertContains(preview, '<option value="public.tests_note" selected>')
        self.assertNotContains(preview, 'name="confirmed"')
        self.confirm(self.client.post(f"{NOTES}/log/undo/", {"context": self.context, "target": ""}))
        self.assertEqual(self.place.get().name, "Wrong")

    def test_the_preview_of_a_named_context_says_that_it_undoes_one_transaction(self):
        self.assertContains(self.preview(), "Undo this request?")
        with acting(self.bob, "nightly job"):
            self.note.update(text="Later")
        recent = self.client.get(f"{NOTES}/log/recent/")
        form = {name: hidden_fields(recent)[name][0] for name in ("table", "context")}
        form["entry"] = re.search(r'name="entry" value="(\d+)"', recent.content.decode())[1]
        preview = self.client.post(f"{NOTES}/log/undo/", form)
        self.assertContains(preview, "Undo this transaction?")
        self.assertContains(preview, 'value="Confirm"')

    def test_no_button_is_offered_if_everything_conflicts(self):
        self.note.update(text="Later", document=3)
        self.place.update(name="Later")
        self.label.delete()
        preview = self.preview()
        self.assertContains(preview, "changed since")
        self.assertNotContains(preview, 'name="confirmed"')
        self.assertEqual(headings(preview), [])

    def test_a_request_that_shares_a_transaction_with_another_is_refused(self):
        with transaction.atomic():
            with acting(self.bob, self.context):
                self.place.update(name="Shared")
            with acting(self.ada):
                self.note.update(text="Other")
        self.assertContains(self.client.post(f"{NOTES}/log/undo/", {"context": self.context, "confirmed": "yes"}), "errornote")
        self.assertEqual(self.values(), ("Other", 2, "Shared"))

    def test_a_row_that_would_violate_a_deferred_foreign_key_stays_and_is_listed(self):
        orphan = Label.objects.create(note=self.note.get())
        run("""CREATE TABLE pins (id int PRIMARY KEY, label_id int NOT NULL REFERENCES "Odd Label" INITIALLY DEFERRED);
               SELECT community_core.audit_tables(tables => '{pins}')""")
        self.addCleanup(run, "DROP TABLE pins")
        run(f"INSERT INTO pins VALUES (1, {orphan.pk}), (2, {self.label.pk})")
        with acting(self.bob) as self.context:
            run("DELETE FROM pins")
        orphan.delete()
        preview = self.preview()
        self.assertEqual(staying(preview), [("public.pins", "parent missing", [])])
        self.assertContains(preview, "<td>1 row (key 1)</td>")
        self.confirm(preview)
        self.assertEqual(query("default", "SELECT id FROM pins"), [(2,)])

    def test_each_confirmation_needs_its_own_ticked_box(self):
        run("""CREATE TABLE pages (id int PRIMARY KEY, parent_id int, lft int, rght int);
               CREATE TABLE likes (who text, whom text, yes boolean, PRIMARY KEY (who, whom));
               CREATE TABLE matches (a text, b text, PRIMARY KEY (a, b), CHECK (a < b));
               SELECT community_core.create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
               SELECT community_core.audit_tables(tables => '{pages, likes}')""")
        self.addCleanup(run, "DROP TABLE pages, likes, matches CASCADE")
        run("INSERT INTO pages VALUES (1, NULL, 1, 2); INSERT INTO likes VALUES ('cy', 'di', true)")
        with acting(self.bob) as self.context:
            run("DELETE FROM pages; DELETE FROM likes")
        run("INSERT INTO pages VALUES (2, NULL, 1, 2)")
        preview = self.preview()
        boxes = sorted(checkboxes(preview))
        self.assertEqual(boxes, ["1 consent", "tree public.pages"])
        self.assertContains(preview, "cannot show a withdrawal")
        for chosen, likes in ([], 0), (boxes[:1], 0), (boxes[1:], 0), (boxes, 1):
            self.client.post(f"{NOTES}/log/undo/", {**ticked(preview), "confirm": chosen})
            self.assertEqual(query("default", "SELECT count(*) FROM likes"), [(likes,)])

    def test_a_long_text_shows_only_the_surroundings_of_its_change(self):
        self.note.update(text="a" * 500 + "old" + "z" * 500)
        with acting(self.bob) as self.context:
            self.note.update(text="a" * 500 + "z" * 500)
        preview = self.preview()
        self.assertContains(preview, f"<del>…{'a' * 40}{'z' * 40}…</del>")
        self.assertContains(preview, f"<ins>…{'a' * 40}old{'z' * 40}…</ins>")

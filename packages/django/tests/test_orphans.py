from django.db import transaction
from django_community_core import acting
from django_community_core.database import query
from django_community_core.tables import log_name

from .models import Note, Page, Paragraph, Place
from .support import Committed, run
from .test_admin import NOTES
from .test_conflicts import checkboxes, staying, ticked

OFFER = "Preview with empty references"


class Orphans(Committed):
    def setUp(self):
        """Makes two pages with a paragraph each, one of which Bob has edited."""
        super().setUp()
        run("""SELECT community_core.audit_tables(tables => '{tests_page,Page Paragraph}');
               SELECT community_core.declare_people('auth_user');
               DELETE FROM "Page Paragraph"; DELETE FROM tests_page""")
        self.addCleanup(run, "SELECT community_core.undeclare_people('auth_user')")
        # The log's option erase_after applies only if an erasure reads that log.
        run("SELECT community_core.declare_rows('tests_draft', 'author_id', 'own')")
        self.addCleanup(run, "SELECT community_core.undeclare_personal_data('tests_draft', 'author_id')")
        query("default", "SELECT community_core.set_option(%s, 'erase_after', '0')", log_name())
        self.addCleanup(query, "default", "SELECT community_core.set_option(%s, 'erase_after', NULL)", log_name())
        self.note = Note.objects.filter(pk=Note.objects.create(text="Old", document=1).pk)
        self.plain = Page.objects.create(title="Plain", note=self.note.get(), updated_by=self.ada)
        self.edited = Page.objects.create(title="Edited", note=self.note.get(), updated_by=self.bob)
        for page in (self.plain, self.edited):
            Paragraph.objects.create(page=page)

    def delete_pages(self):
        with acting(self.ada) as context:
            Page.objects.all().delete()
        self.form = {"context": context}

    def post(self, **fields):
        return self.client.post(f"{NOTES}/log/undo/", {**self.form, **fields})

    def undo_with_orphans(self):
        self.assertContains(self.post(), OFFER)
        preview = self.post(with_orphans="yes")
        self.assertEqual(self.post(**ticked(preview)).status_code, 302)
        return preview

    def assert_both_pages_are_back(self):
        pages = Paragraph.objects.order_by("page").values_list("page__title", "page__updated_by", "page__note__text")
        self.assertEqual(list(pages), [("Plain", self.ada.pk, "Old"), ("Edited", None, "Old")])

    def test_a_page_whose_editor_has_left_returns_with_its_children_once_the_box_is_ticked(self):
        self.delete_pages()
        self.bob.delete()
        preview = self.post(with_orphans="yes")
        emptied = [group for group in preview.context["groups"] if group.outcome == "reference emptied"]
        self.assertEqual([(group.label(), group.columns()) for group in emptied], [("page", ["updated_by_id"])])
        self.assertEqual((staying(preview), checkboxes(preview)), ([], ["empty references"]))
        self.assertContains(self.post(**{**ticked(preview), "confirm": []}), "a box was not ticked")
        self.assertFalse(Page.objects.exists())
        self.undo_with_orphans()
        self.assert_both_pages_are_back()

    def test_an_orphan_returns_while_the_erasure_of_its_editor_is_delayed(self):
        query("default", "SELECT community_core.set_option(%s, 'erase_after', '7 days')", log_name())
        self.addCleanup(query, "default", "SELECT community_core.set_option(%s, 'erase_after', NULL)", log_name())
        self.addCleanup(query, "default", "SELECT community_core.erase_person('auth_user', %s)", str(self.bob.pk))
        self.delete_pages()
        self.bob.delete()
        waiting = "SELECT value FROM community_core.status() WHERE check_name = 'erasure_waiting'"
        self.assertEqual(query("default", waiting), [(1,)])
        self.undo_with_orphans()
        self.assert_both_pages_are_back()

    def test_a_page_of_a_user_whose_erasure_is_waiting_is_not_offered_as_an_orphan(self):
        query("default", "SELECT community_core.set_option(%s, 'erase_after', '7 days')", log_name())
        self.addCleanup(query, "default", "SELECT community_core.set_option(%s, 'erase_after', NULL)", log_name())
        run("SELECT community_core.declare_rows('tests_page', 'updated_by_id', 'own')")
        self.addCleanup(run, "SELECT community_core.undeclare_personal_data('tests_page', 'updated_by_id')")
        self.addCleanup(query, "default", "SELECT community_core.erase_person('auth_user', %s)", str(self.bob.pk))
        self.delete_pages()
        self.bob.delete()
        preview = self.post()
        self.assertEqual(staying(preview), [("page", "erasure waiting", []), ("paragraph", "erasure waiting", [])])
        self.assertNotContains(preview, OFFER)
        self.post(**ticked(self.post(with_orphans="yes")))
        self.assertEqual([page.title for page in Page.objects.all()], ["Plain"])

    def test_an_orphan_returns_after_the_rest_of_its_request_was_undone(self):
        with acting(self.ada) as context:
            self.note.delete()
        self.form = {"context": context}
        self.bob.delete()
        self.post(**ticked(self.post()))
        self.assertEqual([page.title for page in Page.objects.all()], ["Plain"])
        self.assertEqual(staying(self.undo_with_orphans()), [])
        self.assert_both_pages_are_back()

    def test_a_transaction_without_a_request_restores_its_orphans_too(self):
        Page.objects.all().delete()
        [(entry,)] = query("default", "SELECT entry FROM community_core.audit_feed('tests_page', page_size => 1)")
        self.form = {"table": "public.tests_page", "entry": entry}
        self.bob.delete()
        self.undo_with_orphans()
        self.assert_both_pages_are_back()

    def test_a_reference_to_any_deleted_row_is_emptied_unless_its_model_cascades(self):
        place, note = Place.objects.create(), Note.objects.create()
        Page.objects.filter(title="Plain").update(note=note)
        Page.objects.filter(title="Edited").update(place=place)
        self.delete_pages()
        note.delete()
        self.assertNotContains(self.post(), OFFER)
        place.delete()
        preview = self.undo_with_orphans()
        self.assertEqual(staying(preview), [("page", "parent missing", []), ("paragraph", "stays with parent", [])])
        self.assertEqual(list(Page.objects.values_list("title", "place", "updated_by")), [("Edited", None, self.bob.pk)])

    def test_a_later_change_stays_and_is_listed_while_the_orphans_return(self):
        place = Place.objects.filter(pk=Place.objects.create(name="Old").pk)
        with acting(self.ada) as context, transaction.atomic():
            Page.objects.all().delete()
            place.update(name="Wrong")
            self.note.update(document=2)
        self.form = {"context": context}
        self.bob.delete()
        place.update(name="Later")
        preview = self.undo_with_orphans()
        self.assertEqual(staying(preview), [("place", "changed since", ["name"])])
        self.assertEqual(sorted(checkboxes(preview)), ["empty references", "partial"])
        [warning] = preview.context["warnings"]
        self.assertIn('"updated_by_id" is NULL in restored rows', warning)
        self.assertEqual((place.get().name, self.note.get().document), ("Later", 1))
        self.assert_both_pages_are_back()

    def test_a_value_that_was_put_back_and_changed_again_is_not_overwritten(self):
        with acting(self.ada) as context:
            Page.objects.all().delete()
            self.note.update(text="New")
        self.form = {"context": context}
        self.bob.delete()
        self.note.update(text="Old")
        self.note.update(text="New")
        self.assertEqual(staying(self.undo_with_orphans()), [("note", "changed since", ["text"])])
        self.assertEqual((Page.objects.count(), self.note.get().text), (2, "New"))

    def test_an_orphan_that_was_restored_and_deleted_again_returns_only_with_its_last_deletion(self):
        self.delete_pages()
        self.post(**ticked(self.post()))
        with acting(self.ada) as second:
            Page.objects.filter(title="Edited").delete()
        self.bob.delete()
        self.assertNotContains(self.post(), OFFER)
        self.assertContains(self.post(with_orphans="yes", confirmed="yes"), "None of the remaining changes can be reverted")
        self.assertEqual([page.title for page in Page.objects.all()], ["Plain"])
        self.form = {"context": second}
        self.undo_with_orphans()
        self.assert_both_pages_are_back()

    def test_a_reference_that_breaks_after_the_preview_needs_a_new_confirmation(self):
        place = Place.objects.create()
        Page.objects.filter(title="Plain").update(place=place)
        self.delete_pages()
        self.bob.delete()
        preview = self.post(with_orphans="yes")
        place.delete()
        self.assertContains(self.post(**ticked(preview)), "Check the new preview")
        self.assertFalse(Page.objects.exists())

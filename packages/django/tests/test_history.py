import re
import uuid

from django.contrib.admin.utils import quote
from django.contrib.auth.models import User
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django_community_core import acting
from django_community_core.admin.feed import read_feed

from .models import Draft, Label, Note
from .support import Committed

DRAFTS = "/admin/tests/draft"


class History(Committed):
    def setUp(self):
        super().setUp()
        self.draft = Draft.objects.create(slug=f"a/b_{self.bob.pk}")
        self.url = f"{DRAFTS}/{quote(self.draft.pk)}"

    def history(self):
        return self.client.get(f"{self.url}/history/")

    def update(self, **values):
        Draft.objects.filter(pk=self.draft.pk).update(**values)

    def preview_latest(self):
        [change] = read_feed("default", "tests_draft", page_size=1)
        return self.client.post(f"{DRAFTS}/log/undo/", {"table": change.table_name, "entry": change.entry})

    def test_it_links_to_its_object_or_else_to_the_list(self):
        self.assertContains(self.history(), f'href="{self.url}/change/">‹ Back to this draft')
        self.draft.delete()
        self.assertContains(self.history(), f'href="{DRAFTS}/">‹ Back to drafts')

    def test_consecutive_changes_of_bookkeeping_columns_are_folded(self):
        self.draft.save()
        self.update(modified="2026-01-01", lock_version=1)
        self.update(due_on="2026-01-01", lock_version=2)
        self.update(updated=True)
        self.update(lock_version=3)
        folds = re.findall(r"<details.*?</details>", self.history().content.decode(), re.DOTALL)
        self.assertEqual([fold.count("<section") for fold in folds], [1, 2])
        self.assertNotContains(self.preview_latest(), "<details")

    def test_a_request_that_also_edits_a_value_is_not_folded(self):
        with acting(self.bob):
            self.update(due_on="2026-01-01")
            self.update(lock_version=1)
        self.assertNotContains(self.history(), "<details")

    def test_a_foreign_key_shows_the_name_of_the_live_row_and_none_from_the_log(self):
        renamed, deleted = (Label.objects.create(note=Note.objects.create(text="Tea")) for _ in range(2))
        without_name = Label.objects.create()
        for label in (without_name, deleted, renamed):
            self.update(label=label)
        Note.objects.filter(label=renamed).update(text="<b>Milk")
        Label.objects.filter(pk=deleted.pk).delete()
        page = self.history()
        self.assertContains(page, f"<ins>{renamed.pk} “on &lt;b&gt;Milk”</ins>")
        for label in (without_name, deleted):
            self.assertContains(page, f"<del>{label.pk}</del>")

    def test_a_preview_names_only_rows_that_exist_before_the_undo(self):
        label = Label.objects.create(note=Note.objects.create(text="Tea"))
        self.update(label=label, author=self.bob)
        with transaction.atomic():
            self.draft.delete()
            Label.objects.filter(pk=label.pk).delete()
        page = self.preview_latest()
        self.assertContains(page, f"<ins>{self.bob.pk} “{self.bob}”</ins>")
        self.assertContains(page, f"<ins>{label.pk}</ins>")

    def test_all_foreign_keys_to_one_model_share_one_query(self):
        def count_queries_of_users():
            with CaptureQueriesContext(connection) as queries:
                self.history()
            return sum('FROM "auth_user"' in query["sql"] for query in queries)

        without_keys = count_queries_of_users()
        for user in (self.ada, self.bob):
            self.update(author=user, editor=user)
        self.assertEqual(count_queries_of_users(), without_keys + 1)
        for key in (self.ada.pk, self.ada.username):
            self.assertContains(self.history(), f"<del>{key} “{self.ada}”</del>")

    def test_the_queries_of_a_page_do_not_grow_with_its_rows(self):
        def count_queries(rows):
            Note.objects.bulk_create(Note(text="Cocoa") for _ in range(rows))
            author = User.objects.create_user(f"author-{uuid.uuid4()}")
            with acting(author):
                Note.objects.filter(text="Cocoa").delete()
            [change] = read_feed("default", "tests_note", page_size=1)

            with CaptureQueriesContext(connection) as queries:
                for page in ("recent", "deleted"):
                    response = self.client.get(f"/admin/tests/note/log/{page}/", {"person": author.pk})
                    self.assertContains(response, "Restore this version", count=rows)
                preview = self.client.post("/admin/tests/note/log/undo/", {"context": change.context})
                self.assertContains(preview, "Note “Cocoa” will be added", count=rows)
            return len(queries)

        self.assertEqual(count_queries(20), count_queries(2))

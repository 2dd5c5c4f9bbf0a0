"""The functions with which an application builds its own pages."""

import pickle
from datetime import date, datetime
from decimal import Decimal
from unittest import skipIf

import django
from django.contrib.auth.models import AnonymousUser, User
from django.db import DatabaseError, transaction
from django.utils.functional import SimpleLazyObject
from django_community_core import (
    ConfirmationRequired,
    acting,
    audit_feed,
    erase_person,
    export_person,
    preview_revert,
    restore_row,
    revert_changes,
    row_history,
)

from . import models
from .models import Draft, Label, Note
from .support import SET_UP, Committed, run


def edit(note, **values):
    with acting(None) as context:
        Note.objects.filter(pk=note.pk).update(**values)
    return context


def values_of(note):
    note.refresh_from_db()
    return (note.text, note.document)


class Reading(Committed):
    def test_a_history_is_newest_first_and_outlives_its_row(self):
        note = Note.objects.create(text="Helo")
        with acting(self.bob) as context:
            Note.objects.filter(pk=note.pk).update(text="Hello")
        update, insert = row_history(note)
        self.assertEqual((update.model, update.key, update.actor, update.context), (Note, str(note.pk), str(self.bob.pk), context))
        self.assertEqual((update.changes, insert.operation), ({"text": ("Helo", "Hello")}, "INSERT"))
        self.assertIsInstance(update.version_at, datetime)

        pk = note.pk
        note.delete()
        self.assertEqual([change.operation for change in row_history(Note, pk)], ["DELETE", "UPDATE", "INSERT"])

    def test_a_missing_key_or_user_is_not_taken_for_no_filter(self):
        for call in (lambda: row_history(Note()), lambda: row_history(Note), lambda: audit_feed(Note()), lambda: erase_person(User())):
            self.assertRaisesRegex(ValueError, "no primary key", call)
        self.assertRaisesRegex(ValueError, "no primary key", audit_feed, actor=AnonymousUser())

    def test_the_pages_of_the_feed_have_each_change_once(self):
        with acting(self.bob):
            labels = [Label.objects.create() for _ in range(4)]
            Note.objects.create()
        Label.objects.create()
        first = audit_feed(Label, actor=self.bob, page_size=3)
        last = audit_feed(Label, actor=self.bob.pk, page_size=3, before=first.next)
        self.assertEqual([change.key for change in first.changes + last.changes], [str(label.pk) for label in reversed(labels)])
        self.assertIsNone(last.next)
        self.assertEqual([change.model for change in audit_feed(actor=self.bob, page_size=2).changes], [Note, Label])

    def test_no_value_is_rounded_and_none_fails_the_page(self):
        note = Note.objects.create()
        deep = "[" * 1000 + "]" * 1000
        for document in ("0.10000000000000000001", deep):
            run(f"UPDATE tests_note SET document = '{document}' WHERE id = {note.pk}")
        old, new = row_history(note)[0].changes["document"]
        self.assertEqual(old, Decimal("0.10000000000000000001"))
        self.assertIsInstance(new, str | list)  # Python's limit depends on its version.
        run(f"DELETE FROM tests_note WHERE id = {note.pk}")

    def test_an_instance_is_looked_up_in_its_own_database(self):
        note = Note.objects.using("second").create(text="Far")
        self.assertEqual(row_history(note)[0].changes["text"], (None, "Far"))

    def test_a_router_gets_the_model_of_a_lazy_instance_such_as_the_user_of_a_request(self):
        class Router:
            def db_for_write(self, model, **_hints):
                return "second" if model._meta.model_name == "note" else None

        with self.settings(DATABASE_ROUTERS=[Router()]):
            note = Note.objects.create(text="Far")
            self.assertEqual(row_history(SimpleLazyObject(lambda: note))[0].changes["text"], (None, "Far"))

    @skipIf(django.VERSION < (5, 2), "composite keys")
    def test_a_row_with_a_composite_key_has_a_history_and_a_name(self):
        run("SELECT community_core.audit_tables(tables => '{tests_seat}')")
        with acting(self.bob):
            seat = models.Seat.objects.create(row=f'"{self.bob.pk}", left', day=date(2027, 1, 8), guest="Ida")
            models.Seat.objects.filter(pk=seat.pk).update(guest="Jo")
        update, insert = row_history(seat)
        self.assertEqual(row_history(update.model, update.key), [update, insert])
        self.assertContains(self.client.get("/admin/tests/note/log/recent/", {"person": self.bob.pk}), "Seat “Jo” changed")
        self.assertEqual(restore_row(seat, entry=insert.entry)["guest"], "Ida")


class Undoing(Committed):
    def setUp(self):
        super().setUp()
        self.note = Note.objects.create(text="Old", document=1)
        self.context = edit(self.note, text="Wrong", document=2)

    def test_an_ordinary_revert_is_one_call_and_its_preview_changes_nothing(self):
        preview = preview_revert(Note, context=self.context)
        self.assertEqual([(line.model, line.outcome) for line in preview], [(Note, "reverted")])
        self.assertEqual(values_of(self.note), ("Wrong", 2))
        self.assertEqual(revert_changes(Note, context=self.context), preview)
        self.assertEqual(values_of(self.note), ("Old", 1))

    def test_several_entries_are_reverted_as_one_request(self):
        edit(self.note, text="Worse")
        revert_changes(entry=(change.entry for change in row_history(self.note)[:2]))
        self.assertEqual(values_of(self.note), ("Old", 1))

    def test_a_refusal_has_the_items_to_confirm_and_leaves_the_transaction_usable(self):
        later = edit(self.note, text="Later")
        with transaction.atomic():
            label = Label.objects.create()
            with self.assertRaises(ConfirmationRequired) as refused:
                revert_changes(Note, context=self.context, confirm=["skip Odd Label"])
            self.assertEqual(refused.exception.items, ["skip Odd Label", "partial"])
            self.assertEqual(refused.exception.lines[0].later_context, later)
            self.assertEqual(values_of(self.note), ("Later", 2))
            revert_changes(Note, context=self.context, confirm=refused.exception.items)
        self.assertEqual(values_of(self.note), ("Later", 1))
        label.refresh_from_db()
        # Celery and multiprocessing pickle a task's error.
        self.assertEqual(pickle.loads(pickle.dumps(refused.exception)).items, refused.exception.items)

    def test_a_refusal_that_no_confirmation_ends_is_a_database_error(self):
        edit(self.note, text="Later", document=3)
        with transaction.atomic():
            self.assertRaisesRegex(DatabaseError, "none of the remaining", revert_changes, Note, context=self.context)
            self.assertRaises(DatabaseError, revert_changes, Note, context=None)
            self.assertEqual(values_of(self.note), ("Later", 3))

    def test_a_row_is_restored_with_overrides_and_after_its_deletion(self):
        update, insert = row_history(self.note)
        restored = restore_row(self.note, entry=update.entry, before=True, overrides={"document": {"a": 1}})
        self.assertEqual(restored, {"id": self.note.pk, "text": "Old", "document": {"a": 1}})
        Note.objects.filter(pk=self.note.pk).delete()
        restore_row(Note, self.note.pk, entry=insert.entry)
        self.assertEqual(values_of(self.note), ("Old", 1))

    def test_a_document_from_the_history_keeps_its_fractions_as_an_override(self):
        document = {"prices": [1.5, "2.5"], 'a "key"': {"rate": 0.25}}
        edit(self.note, document=document)
        newest, *_, insert = row_history(self.note)
        restore_row(self.note, entry=insert.entry, overrides={"document": newest.changes["document"][1]})
        self.assertEqual(values_of(self.note), ("Old", document))

    def test_an_undo_in_a_view_that_has_not_read_the_user_has_the_actor(self):
        self.request(lambda _request: revert_changes(Note, context=self.context))
        self.request(lambda _request: restore_row(self.note, entry=row_history(self.note)[1].entry))
        self.assertEqual([change.actor for change in row_history(self.note)[:2]], [str(self.ada.pk)] * 2)


class PersonalData(Committed):
    def test_a_user_is_exported_without_the_password_and_erased_from_the_log(self):
        using = "people"
        run(SET_UP, using)
        run("""SELECT community_core.declare_people('auth_user');
               SELECT community_core.declare_rows('tests_draft', 'author_id', 'own');
               SELECT community_core.declare_rows('tests_draft', 'editor_id', 'no')""", using)
        run("""DO $$ DECLARE question text; BEGIN
                   FOR round IN 1..5 LOOP
                       FOR question IN SELECT hint FROM community_core.status() WHERE check_name = 'personal_data' AND level <> 'ok' LOOP
                           EXECUTE replace(question, ', NULL, ', ', ''no'', ');
                       END LOOP;
                   END LOOP;
               END $$""", using)
        user = User.objects.db_manager(using).create_user(self.bob.username, password="secret")
        draft = Draft.objects.using(using).create(slug=str(user.pk), author=user, due_on=date(2027, 1, 8))

        exported = {row.model: row.data for row in export_person(user)}
        self.assertEqual((exported[Draft]["due_on"], exported[User]["username"]), ("2027-01-08", user.username))
        self.assertNotIn("password", exported[User])

        pk = user.pk
        user.delete()
        erased = erase_person(User, pk, using=using)
        self.assertIn(("public.tests_draft", 2, 0), [(table.table_name, table.erased, table.kept) for table in erased])
        self.assertEqual([change.changes for change in row_history(draft)], [None, None])

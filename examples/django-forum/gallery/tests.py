from importlib import import_module

from django.apps import apps
from django.contrib.contenttypes.models import ContentType
from django.db import connection
from django.test import TestCase, TransactionTestCase

from .models import Album, Like, Photo


def counts():
    return list(Photo.objects.order_by("pk").values_list("like_count", flat=True))


class GenericKeys(TestCase):
    def setUp(self):
        self.first = Photo.objects.create(pk=7)
        self.second = Photo.objects.create(pk=2**63 - 1)

    def test_a_photo_counts_its_likes_however_they_are_written(self):
        like = Like.objects.create(target=self.first)
        self.first.likes.create()
        Like.objects.bulk_create([Like(target=self.second) for _ in range(3)])
        self.first.save()
        self.assertEqual(counts(), [2, 3])

        like.target = self.second
        like.save()
        self.assertEqual(counts(), [1, 4])

        self.first.likes.clear()
        self.assertEqual(counts(), [0, 4])
        self.second.delete()
        self.assertEqual((counts(), Like.objects.count()), ([0], 0))

    def test_the_ids_of_other_models_are_stored_and_not_counted(self):
        for slug in ("summer", "7", "7-up", "9" * 19, "9" * 50):
            album = Album.objects.create(slug=slug)
            Like.objects.create(target=album)
            self.assertEqual(Like.objects.latest("pk").target, album)
        self.assertEqual(counts(), [0, 0])

    def test_an_id_that_is_no_number_counts_for_no_photo(self):
        photos = ContentType.objects.get_for_model(Photo)
        for object_id in ("", "seven", "7.0", "7"):
            Like.objects.create(content_type=photos, object_id=object_id)
        self.assertEqual(counts(), [1, 0])


class RenumberedContentTypes(TransactionTestCase):
    def test_the_function_of_the_migration_follows_a_new_id(self):
        ContentType.objects.filter(app_label="gallery").delete()
        ContentType.objects.clear_cache()
        photo = Photo.objects.create()
        photo.likes.create()
        self.assertEqual(counts(), [0])

        with connection.schema_editor() as editor:
            import_module("gallery.migrations.0002_count_likes").count_likes(apps, editor)
        photo.likes.create()
        self.assertEqual(counts(), [2])

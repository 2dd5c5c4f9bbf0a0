from django.contrib.contenttypes.fields import GenericForeignKey, GenericRelation
from django.contrib.contenttypes.models import ContentType
from django.db import models


class Like(models.Model):
    content_type = models.ForeignKey(ContentType, models.CASCADE)
    object_id = models.CharField(max_length=255)
    target = GenericForeignKey()


class Photo(models.Model):
    like_count = models.IntegerField(default=0, editable=False)
    likes = GenericRelation(Like)


class Album(models.Model):
    """Can be liked too, and has an id that is no number."""

    slug = models.SlugField(primary_key=True)

# mypy: allow-subclassing-any
"""A blog with its own users. Migration 0002 attaches the engines."""

from django.db import models


class Member(models.Model):
    name = models.CharField(max_length=40)
    password_digest = models.TextField()
    language = models.CharField(max_length=5, default="en")


class Article(models.Model):
    id = models.BigAutoField(primary_key=True)
    comment_count = models.IntegerField(db_default=0)
    is_pinned = models.BooleanField(default=False)


class Comment(models.Model):
    article = models.ForeignKey(Article, models.CASCADE)
    is_hidden = models.BooleanField(default=False)


class Link(models.Model):
    """Two related texts, in no particular order."""

    first = models.ForeignKey(Article, models.CASCADE, related_name="+")
    other = models.ForeignKey(Article, models.CASCADE, related_name="+")

    class Meta:
        unique_together = (("first", "other"),)


class Consent(models.Model):
    user = models.ForeignKey(Member, models.CASCADE)
    category = models.CharField(max_length=20)
    enabled = models.BooleanField()


class Score(models.Model):
    player = models.ForeignKey(Member, models.CASCADE)
    points = models.IntegerField()
    made_at = models.DateTimeField(auto_now_add=True)

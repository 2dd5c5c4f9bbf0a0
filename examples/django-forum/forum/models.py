from django.conf import settings
from django.db import models


class Topic(models.Model):
    title = models.CharField(max_length=200)
    reply_count = models.IntegerField(db_default=0, editable=False)
    last_reply_at = models.DateTimeField(null=True, editable=False)
    options = models.JSONField(default=dict, editable=False)

    def __str__(self) -> str:
        return str(self.title)


class Reply(models.Model):
    topic = models.ForeignKey(Topic, models.CASCADE)
    author = models.ForeignKey(settings.AUTH_USER_MODEL, models.CASCADE)
    body = models.TextField()
    created_at = models.DateTimeField(auto_now_add=True)

    class Meta:
        indexes = (models.Index(fields=["topic", "created_at"], name="reply_by_topic"),)
        verbose_name_plural = "replies"

    def __str__(self) -> str:
        return str(self.body)


class Job(models.Model):
    """A queue of work, which the audit log skips."""

    task = models.TextField()

from django.db import models


class Version(models.Model):
    """The application's own history, which the audit log skips."""

    text = models.TextField()

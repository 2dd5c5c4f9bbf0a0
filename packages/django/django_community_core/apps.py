from django.apps import AppConfig
from django.db.models.signals import post_migrate

from .status import print_status


class CommunityCoreConfig(AppConfig):
    name = "django_community_core"

    def ready(self) -> None:
        post_migrate.connect(print_status)

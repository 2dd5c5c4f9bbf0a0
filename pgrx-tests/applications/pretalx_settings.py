# ruff: noqa: F403, F405
from pretalx.settings import *

INSTALLED_APPS += ["django_community_core"]
MIDDLEWARE += ["django_community_core.middleware.actor_middleware"]

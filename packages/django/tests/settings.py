"""scripts/test-django-package starts the server and PgBouncer, and names them in the environment."""

import os

POSTGRES = "django.db.backends.postgresql"
DATABASES = {
    "default": {"ENGINE": POSTGRES, "NAME": "notes", "TEST": {"TEMPLATE": "community_template"}},
    "second": {"ENGINE": POSTGRES, "NAME": "second", "TEST": {"TEMPLATE": "community_template", "NAME": "scratch"}},
    # Its declarations of personal data would change what the other tests see.
    "people": {"ENGINE": POSTGRES, "NAME": "people", "TEST": {"TEMPLATE": "community_template"}},
    "without_extension": {"ENGINE": POSTGRES, "NAME": "plain"},
    "pooled": {"ENGINE": POSTGRES, "NAME": "notes", "HOST": os.environ["PGHOST"], "PORT": os.environ["PGBOUNCER_PORT"], "TEST": {"MIRROR": "default"}},
    "sqlite": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"},
}
INSTALLED_APPS = [
    *(f"django.contrib.{app}" for app in ("admin", "auth", "contenttypes", "messages", "sessions")),
    "rest_framework.authtoken",
    "tests",
    "django_community_core",
]
MIGRATION_MODULES = dict.fromkeys(["admin", "auth", "contenttypes", "sessions", "authtoken"])
MIDDLEWARE = [
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "django_community_core.middleware.actor_middleware",
]
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
            ]
        },
    }
]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
ROOT_URLCONF = "tests.urls"
SECRET_KEY = "only for these tests"
STATIC_URL = "static/"
USE_TZ = True

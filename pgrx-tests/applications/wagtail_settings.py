from shared_settings import *  # noqa: F403

INSTALLED_APPS = [
    "news",
    *(f"wagtail.{app}" for app in ("contrib.redirects", "sites", "users", "snippets", "documents", "images", "search", "admin")),
    "wagtail",
    "taggit",
    "django_community_core",
    *(f"django.contrib.{app}" for app in ("auth", "contenttypes", "sessions", "messages", "staticfiles", "postgres")),
]
# scripts/test-applications writes this package.
MIGRATION_MODULES = {"news": "news_migrations"}
ROOT_URLCONF = "news.urls"
WAGTAIL_SITE_NAME = "News"
WAGTAILADMIN_BASE_URL = "http://localhost"
WAGTAIL_ENABLE_UPDATE_CHECK = False

import uuid

from django.contrib.auth.models import User
from django.db import connections
from django.http import HttpResponse
from django.test import SimpleTestCase
from django.urls import path
from django_community_core.database import query

from .models import Note

MIDDLEWARE = "django_community_core.middleware.actor_middleware"
SET_UP = """
SELECT community_core.audit_tables(tables => '{tests_note,Odd Label,tests_draft,tests_place,tests_cafe,tests_member,tests_member_friends}');
CREATE OR REPLACE FUNCTION add_note() RETURNS void LANGUAGE sql AS $$INSERT INTO tests_note (text) VALUES ('')$$"""
NEW_ENTRIES = "SELECT actor_id, context FROM public_audit.audit_log WHERE created_at >= %s ORDER BY id"


def run(sql, using="default"):
    with connections[using].cursor() as cursor:
        cursor.execute(sql)


def write(using="default"):
    return Note.objects.using(using).create()


class Committed(SimpleTestCase):
    """Commits its writes. Each test has its own users and reads only its own entries, so it needs no flush."""

    databases = "__all__"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for using in ("default", "second"):
            run(SET_UP, using)

    def setUp(self):
        self.ada = User.objects.create_superuser(f"ada-{uuid.uuid4()}")
        self.bob = User.objects.create_user(f"bob-{uuid.uuid4()}")
        self.client.force_login(self.ada)
        [(self.start,)] = query("default", "SELECT now()")

    def contexts(self):
        return [context for _actor, context in query("default", NEW_ENTRIES, self.start)]

    def assert_actors(self, users, using="default"):
        actors = [actor for actor, _context in query(using, NEW_ENTRIES, self.start)]
        self.assertEqual(actors, [user and str(user.pk) for user in users])

    def serving(self, view):
        return self.settings(ROOT_URLCONF=(path("", view),))

    def request(self, work, method="POST"):
        """Calls `work` in a view, with the request."""

        def view(request):
            work(request)
            return HttpResponse()

        with self.serving(view):
            self.client.generic(method, "/")

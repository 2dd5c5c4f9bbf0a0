import asyncio
import threading
import uuid
from unittest import skipIf

import django
from asgiref.sync import async_to_sync
from django.contrib.auth import login, logout
from django.contrib.auth.models import User
from django.core.handlers.asgi import ASGIHandler
from django.db import connection, connections, transaction
from django.http import HttpResponse
from django.test import AsyncClient
from django.test.utils import CaptureQueriesContext
from django.utils.functional import SimpleLazyObject
from rest_framework.authentication import TokenAuthentication
from rest_framework.authtoken.models import Token
from rest_framework.decorators import api_view, authentication_classes

from .models import Note
from .support import MIDDLEWARE, Committed, run, write


def synchronous_middleware(get_response):
    return lambda request: get_response(request)


class Requests(Committed):
    def test_each_request_has_its_user_and_one_context(self):
        self.request(lambda _: (write(), write()))
        self.client.logout()
        self.request(lambda _: write())
        write()
        self.assert_actors([self.ada, self.ada, None, None])
        first, second, anonymous, outside = self.contexts()
        self.assertEqual((second, outside), (first, None))
        self.assertNotEqual(uuid.UUID(first), uuid.UUID(anonymous))

    def test_the_user_of_a_token_is_the_actor_whatever_the_cookie_says(self):
        @api_view(["POST"])
        @authentication_classes([TokenAuthentication])
        def view(request):
            run("SELECT add_note()")
            return HttpResponse(write())

        with self.serving(view):
            self.client.post("/", headers={"Authorization": f"Token {Token.objects.create(user=self.bob)}"})
        self.assert_actors([self.bob, self.bob])

    def test_a_login_and_a_logout_count_at_once_also_in_a_transaction(self):
        @transaction.atomic
        def work(request):
            write()
            login(request, self.bob)
            write()
            logout(request)
            write()

        self.request(work)
        self.assert_actors([self.ada, self.bob, None])

    def test_a_select_counts_as_a_write_only_in_a_writing_method(self):
        for method in ("POST", "PUT", "PATCH", "DELETE", "GET"):
            self.request(lambda request: (request.user.pk, run("SELECT add_note()")), method)
        self.request(lambda _: write(), "GET")
        self.assert_actors([self.ada] * 4 + [None, self.ada])

    def test_a_select_never_loads_the_user(self):
        with CaptureQueriesContext(connection) as queries:
            self.request(lambda _: (run("SELECT 1"), run("WITH one AS (SELECT 1) TABLE one")))
        self.assertEqual(len(queries), 2)

    def test_the_query_log_has_only_the_queries_of_the_application(self):
        with CaptureQueriesContext(connection) as queries:
            self.request(lambda request: (request.user.pk, write()))
        self.assertEqual([one["sql"].split()[0] for one in queries], ["SELECT", "SELECT", "INSERT"])

    def test_a_lazy_user_who_is_created_by_loading_is_created_once(self):
        name = str(uuid.uuid4())

        def work(request):
            request.user = SimpleLazyObject(lambda: User.objects.get_or_create(username=name)[0])
            Note.objects.create(text=request.user.username)

        self.request(work)
        self.assert_actors([User.objects.get(username=name)])

    def test_a_session_from_before_a_new_password_names_no_actor(self):
        User.objects.filter(pk=self.ada.pk).update(password="new")
        self.request(lambda _: write())
        self.assert_actors([None])

    def test_a_project_needs_no_authentication_middleware(self):
        with self.settings(MIDDLEWARE=[MIDDLEWARE]):
            self.request(lambda _: write())
        self.assert_actors([None])
        self.assertNotEqual(self.contexts(), [None])

    def test_no_actor_outlives_a_failed_request_in_an_outer_transaction(self):
        with transaction.atomic():
            with self.assertRaises(ZeroDivisionError), self.assertLogs("django.request"):
                self.request(lambda _: (write(), 1 / 0))
            self.client.cookies.clear()
            self.request(lambda _: run("SELECT add_note()"), "GET")
            write()
        self.assert_actors([self.ada, None, None])

    def test_each_database_gets_the_actor_also_on_a_new_connection(self):
        connections["second"].close()
        self.request(lambda _: [write(using) for using in ("default", "second", "sqlite", "without_extension")])
        self.assert_actors([self.ada])
        self.assert_actors([self.ada], "second")
        self.assertEqual(connections["sqlite"].execute_wrappers, [])

    def test_pgbouncer_passes_no_actor_to_another_client_of_its_one_connection(self):
        other = connection.Database.connect(dbname=connection.settings_dict["NAME"], port=connections["pooled"].settings_dict["PORT"])
        other.autocommit = True
        self.addCleanup(other.close)

        def work(_request):
            write("pooled")
            other.cursor().execute("SELECT add_note()")
            with transaction.atomic("pooled"):
                write("pooled")
            other.cursor().execute("SELECT add_note()")

        self.request(work)
        self.assert_actors([self.ada, None, self.ada, None])


class AsyncRequests(Committed):
    def client_of(self, user):
        client = AsyncClient()
        client.force_login(user)
        return client

    def test_requests_that_take_turns_on_one_connection_keep_their_users(self):
        ada = self.client_of(self.ada)
        bob = self.client_of(self.bob)
        ada_wrote = asyncio.Event()
        bob_wrote = asyncio.Event()

        async def view(request):
            if "bob" in request.GET:
                await ada_wrote.wait()
                await Note.objects.acreate()
                bob_wrote.set()
            else:
                await Note.objects.acreate()
                ada_wrote.set()
                await bob_wrote.wait()
                await Note.objects.acreate()
            return HttpResponse()

        async def send_both():
            await asyncio.gather(ada.post("/"), bob.post("/?bob"))

        with self.serving(view):
            async_to_sync(send_both)()
        self.assert_actors([self.ada, self.bob, self.ada])

    def test_a_task_that_outlives_its_request_has_no_actor(self):
        client = self.client_of(self.ada)
        answered = asyncio.Event()
        tasks = []

        async def write_later():
            await answered.wait()
            await Note.objects.acreate()

        async def view(_request):
            tasks.append(asyncio.create_task(write_later()))
            return HttpResponse()

        async def send():
            await client.post("/")
            answered.set()
            await tasks[0]

        with self.serving(view):
            async_to_sync(send)()
        self.assert_actors([None])

    @skipIf(django.VERSION < (5, 0), "older versions ignore a disconnect")
    def test_a_view_keeps_its_user_and_context_after_the_browser_has_disconnected(self):
        synchronous = f"{__name__}.synchronous_middleware"
        for middleware in ([MIDDLEWARE], [synchronous, MIDDLEWARE], [MIDDLEWARE, synchronous]):
            with self.settings(MIDDLEWARE=middleware):
                self.disconnect_between_two_writes()
        self.assert_actors([self.ada] * 6)
        self.assertEqual(len(set(self.contexts())), 3)

    def disconnect_between_two_writes(self):
        has_begun, is_cancelled, has_ended = threading.Event(), threading.Event(), threading.Event()
        messages = [{"type": "http.request"}]

        def view(request):
            request.user = self.ada
            write()
            has_begun.set()
            is_cancelled.wait()
            write()
            connections.close_all()
            has_ended.set()
            return HttpResponse()

        async def receive():
            if messages:
                return messages.pop()
            await asyncio.to_thread(has_begun.wait)
            return {"type": "http.disconnect"}

        class Handler(ASGIHandler):
            async def _get_response_async(self, request):
                try:
                    return await super()._get_response_async(request)
                finally:
                    # Let the middleware and its tasks react first.
                    self.releasing = asyncio.create_task(release_view())

        async def release_view():
            for _ in range(10):
                await asyncio.sleep(0)
            is_cancelled.set()

        with self.serving(view):
            asyncio.run(Handler()({"type": "http", "method": "POST", "path": "/", "headers": []}, receive, None))
            has_ended.wait()

    @skipIf(django.VERSION < (5, 0), "needs request.auser")
    def test_an_awaited_user_is_not_loaded_again(self):
        async def view(request):
            await request.auser()
            return HttpResponse(await Note.objects.acreate())

        with self.serving(view), CaptureQueriesContext(connection) as queries:
            self.client.post("/")
        self.assertEqual(len(queries), 3)
        self.assert_actors([self.ada])

# mypy: allow-subclassing-any
"""Connects Django to the audit log: a middleware says who acts, and a mixin adds history and undo to the admin.

Copy this file and templates/history.html into an app. They work with psycopg and with psycopg2.
"""

import json
import uuid
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.apps import apps
from django.conf import settings
from django.contrib import admin, messages
from django.contrib.admin.utils import unquote
from django.contrib.auth import get_user_model
from django.core.exceptions import PermissionDenied, ValidationError
from django.db import DatabaseError, DataError, connection, transaction
from django.db.backends.postgresql.psycopg_any import is_psycopg3
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.template.response import TemplateResponse
from django.urls import URLPattern, path, reverse

View = Callable[[HttpRequest], HttpResponse]

LOG = getattr(settings, "AUDIT_LOG", "public_audit.audit_log")
PAGE_SIZE = 50
SET_ACTOR = "SELECT set_config('request.jwt.claims', %s, false), set_config('community_core.audit_context', %s, false)"


def sql(query: str, *values: object) -> list[Any]:
    with connection.cursor() as cursor:
        cursor.execute(query, values)
        return list(cursor.fetchall())


def actor_middleware(get_response: View) -> View:
    """Gives all entries of a request its user as their actor, and one random id as their context."""

    def middleware(request: HttpRequest) -> HttpResponse:
        claims = json.dumps({"sub": str(request.user.pk)}) if request.user.is_authenticated else ""
        sql(SET_ACTOR, claims, str(uuid.uuid4()))
        try:
            return get_response(request)
        finally:
            sql(SET_ACTOR, "", "")

    return middleware


@dataclass
class Change:
    """One row of audit_feed. `values` is its JSON text, or None if the entry was erased."""

    entry: str
    time: datetime
    actor: str | None
    context: str | None
    transaction_id: str
    table: str
    key: str | None
    operation: str
    values: str | None

    def label(self) -> str:
        name = self.table.partition(".")[2].strip('"')
        options = (model._meta for model in apps.get_models(include_auto_created=True))
        return next((str(one.verbose_name) for one in options if one.db_table == name and not one.proxy), name)

    def verb(self) -> str:
        return {"INSERT": "added", "UPDATE": "changed", "DELETE": "deleted", "TRUNCATE": "emptied"}.get(self.operation, self.operation)

    def fields(self) -> list[tuple[str, list[str | None]]]:
        """Returns the old and the new text of each column, but for the id. Decimals keep all their digits."""
        columns = json.loads(self.values or "{}", parse_float=str)
        return [
            (name, [value if isinstance(value, str | None) else json.dumps(value, ensure_ascii=False) for value in pair])
            for name, pair in columns.items()
            if pair != [None, None] and (name != "id" or self.operation == "UPDATE")
        ]


@dataclass
class Action:
    """The changes of one request. Outside a request, those of one transaction."""

    person: str
    changes: list[Change]


def feed(target: str, **filters: object) -> list[Change]:
    arguments = "".join(f", {name} => %s" for name in filters)
    query = f"""SELECT entry, changed_at, actor, context, transaction_id, table_name, key, operation, changes::text
                FROM community_core.audit_feed(%s{arguments})"""
    with transaction.atomic():
        return [Change(*row) for row in sql(query, target, *filters.values())]


def name_of(actor: str | None) -> str:
    if actor is None:
        return "No signed-in user"
    with suppress(ValueError, ValidationError):  # Another program's actor need not be a valid key.
        if user := get_user_model()._base_manager.filter(pk=actor).first():
            return str(getattr(user, "get_full_name", str)() or user.get_username())
    return f"Unknown user {actor}"


def request_id(context: str | None) -> str | None:
    """Returns the context if it is a request's. Another one, such as "nightly job", may cover years of changes."""
    with suppress(ValueError):
        uuid.UUID(context or "")
        return context
    return None


def by_request(changes: list[Change]) -> list[Action]:
    names = {actor: name_of(actor) for actor in {change.actor for change in changes}}
    actions: dict[str, Action] = {}
    for change in changes:
        group = request_id(change.context) or change.transaction_id
        actions.setdefault(group, Action(names[change.actor], [])).changes.append(change)
    return list(actions.values())


def explain(diagnostic: Any) -> str:
    return "\n".join(filter(None, (diagnostic.message_primary, diagnostic.message_detail, diagnostic.message_hint)))


@contextmanager
def collecting_warnings(warnings: list[str]) -> Iterator[None]:
    """Adds the database's warnings, which Django discards, to a list. It needs an open transaction."""
    sql("SELECT set_config('client_min_messages', 'warning', true)")
    driver = connection.connection

    def collect(diagnostic: Any) -> None:
        warnings.append(explain(diagnostic))

    if is_psycopg3:
        driver.add_notice_handler(collect)
    else:
        driver.notices = deque()  # psycopg2 cuts a plain list to 50 messages.
    try:
        yield
    finally:
        if is_psycopg3:
            driver.remove_notice_handler(collect)
        else:
            warnings.extend(notice.partition(":")[2].strip() for notice in driver.notices)
            driver.notices = []


def undo_or_restore(form: QueryDict) -> None:
    if "key" in form:
        sql("SELECT community_core.restore_row(%s, %s, %s)", form.get("table"), form["key"], form.get("entry"))
    elif context := request_id(form.get("context")):
        # Under autocommit a request has several transactions. The feed lists the newest first.
        transactions = {change.transaction_id: change for change in feed(LOG, context=context, page_size=None)}
        for change in transactions.values():
            sql("SELECT count(*) FROM community_core.undo_transaction(%s, %s)", change.table, change.entry)
    else:
        sql("SELECT count(*) FROM community_core.undo_transaction(%s, %s)", form.get("table"), form.get("entry"))


def take_back(form: QueryDict, warnings: list[str]) -> list[Change]:
    """Does what a button asks, and returns the changes that this made. Without a confirmation, it rolls them back."""
    with transaction.atomic():
        [(context, start)] = sql("SELECT set_config('community_core.audit_context', %s, true), now()", str(uuid.uuid4()))
        with collecting_warnings(warnings):
            undo_or_restore(form)
            connection.check_constraints()  # Django's foreign keys would wait for a commit, which a preview never reaches.
        changes = feed(LOG, context=context, since=start, page_size=None)
        transaction.set_rollback("confirmed" not in form)
    return changes


def require_superuser(request: HttpRequest) -> None:
    """The log shows every recorded table, and an undo can write any of them."""
    if not request.user.is_superuser:
        raise PermissionDenied


class HistoryMixin(admin.ModelAdmin):
    """Gives superusers the log's pages. Put it first among the bases of a ModelAdmin."""

    def get_urls(self) -> list[URLPattern]:
        views = {"recent": self.recent_changes_view, "deleted": self.deleted_rows_view, "undo": self.undo_view}
        own = [path(f"log/{page}/", self.admin_site.admin_view(view), name=self._url_name(f"log_{page}")) for page, view in views.items()]
        return [*own, *super().get_urls()]

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Adds two links to the list, whichever template it has."""
        response = super().changelist_view(request, extra_context)
        if request.user.is_superuser and isinstance(response, TemplateResponse) and "cl" in (response.context_data or {}):
            response.context_data["list_template"] = response.resolve_template(response.template_name)
            response.template_name = "history.html"
        return response

    def history_view(self, request: HttpRequest, object_id: str, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        if request.user.is_superuser:
            with suppress(DataError):  # A table that is not recorded keeps Django's own page.
                key = unquote(object_id)
                page = self._read_page(request, self._table(), key=key)
                return self._show(request, f"History of {self.opts.verbose_name} {key}", page, older=self._next(page))
        return super().history_view(request, object_id, extra_context)

    def recent_changes_view(self, request: HttpRequest) -> HttpResponse:
        require_superuser(request)
        try:
            page = self._read_page(request, LOG)
        except DataError as error:
            return self._show_refusal(request, "Recent changes", error)
        return self._show(request, "Recent changes", page, older=self._next(page))

    def deleted_rows_view(self, request: HttpRequest) -> HttpResponse:
        require_superuser(request)
        title = f"Deleted {self.opts.verbose_name_plural}"
        try:
            page = self._read_page(request, self._table(), operation="DELETE")
        except DataError as error:
            return self._show_refusal(request, title, error)
        returned = self.model._base_manager.filter(pk__in=[change.key for change in page])
        keys = {str(key) for key in returned.values_list("pk", flat=True)}
        return self._show(request, title, [change for change in page if change.key not in keys], older=self._next(page))

    def undo_view(self, request: HttpRequest) -> HttpResponse:
        require_superuser(request)
        recent = reverse(f"admin:{self._url_name('log_recent')}", current_app=self.admin_site.name)
        if request.method != "POST":
            return redirect(recent)
        title = "Restore this version?" if "key" in request.POST else "Undo this request?"
        warnings: list[str] = []
        try:
            changes = take_back(request.POST, warnings)
        except DatabaseError as error:
            return self._show_refusal(request, title, error)
        if "confirmed" not in request.POST:
            return self._show(request, title, changes[:PAGE_SIZE], preview=request.POST, total=len(changes), warnings=warnings)
        messages.success(request, f"Done, with {len(changes)} {'change' if len(changes) == 1 else 'changes'}.")
        for warning in warnings:
            messages.warning(request, warning)
        return redirect(recent)

    def _table(self) -> str:
        return str(connection.ops.quote_name(self.opts.db_table))

    def _url_name(self, page: str) -> str:
        return f"{self.opts.app_label}_{self.opts.model_name}_{page}"

    def _read_page(self, request: HttpRequest, target: str, **filters: object) -> list[Change]:
        return feed(target, before=request.GET.get("before"), page_size=PAGE_SIZE, **filters)

    def _next(self, page: list[Change]) -> str | None:
        return page[-1].entry if len(page) >= PAGE_SIZE else None

    def _show(self, request: HttpRequest, title: str, changes: list[Change], **more: object) -> HttpResponse:
        request.current_app = self.admin_site.name
        page = {"title": title, "opts": self.opts, "actions": by_request(changes), **more}
        return render(request, "history.html", self.admin_site.each_context(request) | page)

    def _show_refusal(self, request: HttpRequest, title: str, error: DatabaseError) -> HttpResponse:
        diagnostic = getattr(error.__cause__, "diag", None)
        return self._show(request, title, [], refusal=(diagnostic and explain(diagnostic)) or str(error))


class HistoryAdmin(HistoryMixin):
    """The admin for a model that needs no options of its own."""


def add_history(site: admin.AdminSite) -> None:
    """Adds the mixin to every admin that is registered so far, also those of other packages."""
    for model in filter(site.is_registered, apps.get_models()):
        former = type(site.get_model_admin(model))
        if not issubclass(former, HistoryMixin):
            site.unregister(model)
            site.register(model, type(former.__name__, (HistoryMixin, former), {}))

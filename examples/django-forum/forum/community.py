# mypy: allow-subclassing-any
import json
from typing import Any

from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db import DatabaseError, connection, transaction
from django.shortcuts import redirect, render


def sql(query: str, *values: object) -> Any:
    with connection.cursor() as cursor:
        return cursor.execute(query, values).fetchall()


def actor_middleware(get_response: Any) -> Any:
    def middleware(request: Any) -> Any:
        if not request.user.is_authenticated:
            return get_response(request)
        claims = json.dumps({"sub": str(request.user.pk)})
        sql("SELECT set_config('request.jwt.claims', %s, false)", claims)
        try:
            return get_response(request)
        finally:
            sql("SELECT set_config('request.jwt.claims', '', false)")
    return middleware


class HistoryAdmin(admin.ModelAdmin):
    def history_view(self, request: Any, object_id: str) -> Any:
        if not request.user.is_superuser:  # An undo can write any recorded table.
            raise PermissionDenied
        table, key = self.opts.db_table, admin.utils.unquote(object_id)
        if request.method == "POST":
            try:
                with transaction.atomic():
                    rows = sql("SELECT community_core.undo_transaction(%s, %s)", table, request.POST["entry"])
                messages.success(request, f"Undone in {len(rows)} rows.")
            except DatabaseError as error:
                messages.error(request, str(error).splitlines()[0])
            return redirect(request.path)
        entries = sql("SELECT entry, changed_at, actor, operation, changed_columns"
                      " FROM community_core.audit_history(%s, %s)", table, key)
        page = {"title": f"History of {self.opts.verbose_name} {key}", "entries": entries}
        return render(request, "history.html", self.admin_site.each_context(request) | page)

    def response_delete(self, request: Any, obj_display: str, obj_id: object) -> Any:
        return redirect("../history/") if request.user.is_superuser else super().response_delete(request, obj_display, obj_id)

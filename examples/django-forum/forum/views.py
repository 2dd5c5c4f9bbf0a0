import re
from dataclasses import asdict

from django.contrib.auth.decorators import permission_required
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.views.decorators.http import require_POST
from django_community_core import ConfirmationRequired, revert_changes, row_history

from .models import Reply, Topic


def reply(request: HttpRequest, topic_id: int) -> HttpResponse:
    """Writes one row, in autocommit, and returns its id."""
    if not request.user.is_authenticated:
        return HttpResponse(status=403)
    written = Reply.objects.create(topic_id=topic_id, author=request.user, body=request.POST.get("body", ""))
    return HttpResponse(str(written.pk), status=201)


@require_POST
@permission_required("forum.delete_topic", raise_exception=True)
def undo(request: HttpRequest, topic_id: int) -> HttpResponse:
    entry = request.POST.get("entry")
    changes = [c for c in row_history(Topic, topic_id) if c.entry == entry]
    if not changes:
        return HttpResponse(status=404)
    context = changes[0].context
    # A named context, such as "nightly clean-up", covers all runs of its job.
    if not re.fullmatch("[0-9a-f-]{36}", context or ""):
        context = None
    try:
        revert_changes(Topic, context=context, entry=None if context else entry,
                       confirm=request.POST.getlist("confirm"))
    except ConfirmationRequired as refusal:
        lines = [asdict(line) for line in refusal.lines]
        return JsonResponse({"confirm": refusal.items, "lines": lines},
                            status=409)
    except DatabaseError as error:
        return JsonResponse({"error": str(error)}, status=422)
    return HttpResponse(status=204)

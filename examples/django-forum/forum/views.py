from django.http import HttpRequest, HttpResponse

from .models import Reply


def reply(request: HttpRequest, topic_id: int) -> HttpResponse:
    """Writes one row, in autocommit, and returns its id."""
    if not request.user.is_authenticated:
        return HttpResponse(status=403)
    written = Reply.objects.create(topic_id=topic_id, author=request.user, body=request.POST.get("body", ""))
    return HttpResponse(str(written.pk), status=201)

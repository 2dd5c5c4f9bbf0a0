# mypy: allow-subclassing-any, allow-untyped-decorators
from typing import Any

from celery import Task, shared_task
from django_community_core import acting

from .models import Reply


class AuditedTask(Task):
    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        if self.request.called_directly:  # It is part of the caller's request.
            return super().__call__(*args, **kwargs)
        user_id = (self.request.headers or {}).get("user_id")
        with acting(user_id, self.request.id):
            return self.run(*args, **kwargs)


@shared_task(base=AuditedTask)
def delete_spam(word: str) -> None:
    for reply in Reply.objects.filter(body__contains=word):
        reply.delete()

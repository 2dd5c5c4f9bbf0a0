"""Makes the user of a request the actor of its writes."""

import traceback
import uuid
from collections.abc import Callable
from functools import partial
from typing import Any

from asgiref.sync import iscoroutinefunction
from django.http import HttpRequest
from django.utils.decorators import sync_and_async_middleware
from django.utils.functional import SimpleLazyObject, empty

from .actor import Scope, entering
from .statements import StatementKind

Handler = Callable[[HttpRequest], Any]

WRITING_METHODS = ("POST", "PUT", "PATCH", "DELETE")


@sync_and_async_middleware
def actor_middleware(get_response: Handler) -> Handler:
    """Gives all entries of a request its user as their actor, and one random id as their context.

    It reads `request.user` at each write, so it sees a user whom the view authenticates or logs in.

    Example:
        MIDDLEWARE += ["django_community_core.middleware.actor_middleware"]
    """

    def handle(request: HttpRequest) -> object:
        with entering(scope_of(request)):
            return get_response(request)

    async def handle_async(request: HttpRequest) -> object:
        with entering(scope_of(request)):
            return await get_response(request)

    return handle_async if iscoroutinefunction(get_response) else handle


def scope_of(request: HttpRequest) -> Scope:
    return Scope(partial(find_user_id, request), str(uuid.uuid4()), selects_can_write=request.method in WRITING_METHODS)


def find_user_id(request: HttpRequest, kind: StatementKind) -> object:
    user: Any = getattr(request, "user", None)
    if isinstance(user, SimpleLazyObject) and user._wrapped is empty:
        if hasattr(request, "_acached_user"):  # `await request.auser()` has a cache of its own.
            user = request._acached_user
        elif kind is StatementKind.SELECT or is_being_loaded(user):
            return None
    return getattr(user, "pk", None)


def is_being_loaded(user: object) -> bool:
    """Checks whether loading the user has caused this write. Loading again would, for example, create the user twice."""
    loader = SimpleLazyObject._setup.__code__  # type: ignore[attr-defined]
    frames = (frame for frame, _line in traceback.walk_stack(None))
    return any(frame.f_code is loader and frame.f_locals["self"] is user for frame in frames)

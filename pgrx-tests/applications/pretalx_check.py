"""Writes through the API of pretalx, which checks its tokens inside the view."""

from datetime import date

from django.db import connection
from django.test import Client, modify_settings
from django.test.utils import CaptureQueriesContext
from django_scopes import scopes_disabled
from pretalx.common.models.settings import GlobalSettings
from pretalx.event.models import Event
from pretalx.event.utils import create_organiser_with_team
from pretalx.person.models import User, UserApiToken
from report import Report, sql

ROOMS = "/api/events/meetup/rooms/"


@scopes_disabled()
def create_tokens(users: list[User]) -> list[UserApiToken]:
    organiser, team = create_organiser_with_team(name="Club", slug="club", users=users)
    team.all_events = True
    team.can_change_event_settings = True
    team.save()
    day = date(2030, 5, 1)
    event = Event.objects.create(
        name="Meetup", slug="meetup", organiser=organiser, email="club@example.org", date_from=day, date_to=day
    )
    tokens = [UserApiToken.objects.create(user=user, endpoints={"rooms": ["create", "update", "destroy"]}) for user in users]
    for token in tokens:
        token.events.add(event)
    return tokens


def client_with(token: UserApiToken) -> Client:
    return Client(headers={"Host": "localhost", "Authorization": f"Token {token.token}"})


def count_queries(token: UserApiToken, room: str) -> int:
    with CaptureQueriesContext(connection) as queries:
        client_with(token).post(ROOMS, {"name": room}, "application/json")
    return len(queries)


def main(_variant: str) -> None:
    GlobalSettings().settings.update_check_enabled = False
    sql("SELECT community_core.audit_tables()")
    ada, bob = (User.objects.create_user(email=f"{name}@example.org", name=name) for name in ("ada", "bob"))
    of_ada, of_bob = create_tokens([ada, bob])
    report = Report()

    room = client_with(of_ada).post(ROOMS, {"name": "Hall"}, "application/json").json()["id"]
    with_cookie = client_with(of_bob)
    with_cookie.force_login(ada)
    with_cookie.patch(f"{ROOMS}{room}/", {"capacity": 80}, "application/json")
    client_with(of_ada).delete(f"{ROOMS}{room}/")
    found = sql("SELECT operation, actor::int FROM community_core.audit_history('schedule_room', %s)", str(room))
    expected = {("INSERT", ada.pk), ("UPDATE", bob.pk), ("DELETE", ada.pk)}
    report.expect_none("the actor is the token's user, also beside another user's cookie", set(found) ^ expected)

    queries = count_queries(of_ada, "Attic")
    with modify_settings(MIDDLEWARE={"remove": "django_community_core.middleware.actor_middleware"}):
        report.expect_none(f"a request has {queries} queries, as without the middleware", queries - count_queries(of_ada, "Cellar"))
    report.finish()

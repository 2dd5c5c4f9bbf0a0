import json
import uuid

from django.db import transaction
from django_community_core import acting, add_details
from django_community_core.database import query

from .support import Committed, write


def sent() -> object:
    [(text,)] = query("default", "SELECT current_setting('request.audit_details', true)")
    return json.loads(text) if text else None


class Details(Committed):
    def test_details_are_merged_and_stay_in_their_own_request_or_block(self) -> None:
        def work(_request: object) -> None:
            write()
            self.assertIsNone(sent())
            add_details(ip="192.0.2.1", reason="Typo")
            with acting(self.bob):
                self.assertIsNone(sent())
                add_details(job="renewal")
            add_details(reason="Refund")
            self.assertEqual(sent(), {"ip": "192.0.2.1", "reason": "Refund"})

        add_details(ip="192.0.2.9")
        with transaction.atomic():
            self.request(work)
            self.assertIsNone(sent())

    def test_no_details_are_sent_without_an_actor(self) -> None:
        with acting(None):
            add_details(ip="192.0.2.1")
            self.assertIsNone(sent())

    def test_no_value_fails_a_write_or_removes_its_actor(self) -> None:
        reason = "100% it's \0\ud800" + "x" * 2_000_000
        ticket = uuid.uuid4()
        with acting(self.ada):
            add_details(reason=reason, ticket=ticket)
            write()
            self.assertEqual(sent(), {"reason": reason, "ticket": str(ticket)})
        self.assert_actors([self.ada])

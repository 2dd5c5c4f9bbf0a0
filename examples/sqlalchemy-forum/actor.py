"""Passes the user of a session to the audit log."""

import json
import uuid

from sqlalchemy import Connection, event, text
from sqlalchemy.orm import Session

SET_ACTOR = text("""SELECT set_config('request.jwt.claims', :claims, true),
    set_config('community_core.audit_context', :context, true)""")


@event.listens_for(Session, "after_begin")
def set_actor(session: Session, _: object, connection: Connection) -> None:
    if "actor" in session.info:
        connection.execute(SET_ACTOR, session.info["actor"])


def act_as(session: Session, user_id: object, context: object = None) -> None:
    claims = "" if user_id is None else json.dumps({"sub": str(user_id)})
    context = str(context or uuid.uuid4())
    session.info["actor"] = {"claims": claims, "context": context}
    if session.in_transaction():  # Loading the user has begun one.
        session.execute(SET_ACTOR, session.info["actor"])

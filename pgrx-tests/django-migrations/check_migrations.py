"""Migrates forward step by step and then back to zero. After each step it writes rows and checks every engine."""

from typing import Any

import django
from django.core.management import call_command
from django.db import connection
from django.db.migrations.loader import MigrationLoader

STEPS = ["0002_engines", "0003_rename_fields", "0004_rename_models", "0005_widen_key", "0006_add_fields"]


def expect(query: str, expected: object) -> None:
    with connection.cursor() as cursor:
        cursor.execute(query)
        found = cursor.fetchall()
    if found != expected:
        raise SystemExit(f"{query}: expected {expected}, got {found}")


def write(step: str, rounds: int) -> None:
    """Uses the models as they are after a step. `rounds` counts the calls, this one included."""
    blog = MigrationLoader(connection).project_state(("blog", step)).apps.get_app_config("blog")
    user, post = ("Member", "Article") if step >= "0004" else ("User", "Post")
    password, parent, hidden, one, player = (
        ("password_digest", "article", "is_hidden", "first", "player")
        if step >= "0003"
        else ("password", "post", "hidden", "one", "user")
    )

    def create(model: str, fields: dict[str, object]) -> Any:
        return blog.get_model(model).objects.create(**fields)

    older, newer = create(post, {}), create(post, {"id": 5_000_000_000} if step >= "0005" else {})
    for is_hidden in (False, False, True):
        create("Comment", {parent: newer, hidden: is_hidden})
    create("Link", {one: newer, "other": older})
    expect(f"SELECT comment_count FROM blog_{post} WHERE id = {newer.id}", [(2,)])
    expect(f"SELECT {one}_id, other_id FROM blog_link", [(older.id, newer.id)])
    newer.delete()

    for points in (10, 20, 30, 40, 50):
        person = create(user, {"name": "Ada", password: "secret"})
        create("Consent", {"user": person, "category": "benchmarks", "enabled": True})
        create("Score", {player: person, "points": points})
    expect("SELECT count(*) FROM public_audit.audit_log l WHERE l::text ~ 'Ada' AND l::text !~ 'secret'", [(5 * rounds,)])
    expect("SELECT community_core.refresh_benchmark('scores')", [(True,)])
    expect("SELECT contributors, average FROM scores", [(5 * rounds, 30)])
    expect("SELECT * FROM community_core.status() WHERE level = 'error'", [])


def main() -> None:
    django.setup()
    call_command("makemigrations", check=True, verbosity=0)
    expect("SELECT to_regclass('auth.users')", [(None,)])
    for rounds, step in enumerate(STEPS + STEPS[-2::-1], start=1):
        call_command("migrate", "blog", step, verbosity=0)
        write(step, rounds)
        print(f"django: every engine works at {step}")
    call_command("migrate", "blog", "zero", verbosity=0)
    expect("SELECT engine FROM community_core.attachments()", [("audit log",)])
    expect("SELECT * FROM community_core.verify_audit()", [])
    print("django: back at zero, and the log verifies")


if __name__ == "__main__":
    main()

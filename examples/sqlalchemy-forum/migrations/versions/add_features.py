"""Adds a rollup and an audit log to the existing tables."""

from alembic import op

revision = "add_features"
down_revision = None


def upgrade() -> None:
    op.execute("""SELECT community_core.create_rollup(
        'topics', 'reply_count', 'count(*)', 'replies')""")
    op.execute("""SELECT community_core.audit_tables(
        exclude => '{topics.view_count}')""")

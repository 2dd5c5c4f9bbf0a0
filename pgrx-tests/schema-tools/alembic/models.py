"""The application's tables. They name nothing of the engines but the pair's CHECK and NOT NULL."""

import sqlalchemy as sa

metadata = sa.MetaData()


def member(name: str, primary_key: bool = True) -> "sa.Column[int]":
    reference = sa.ForeignKey("members.id", ondelete="CASCADE")
    return sa.Column(name, sa.BigInteger, reference, primary_key=primary_key, nullable=False)


members = sa.Table(
    "members",
    metadata,
    sa.Column("id", sa.BigInteger, primary_key=True),
    sa.Column("name", sa.Text, nullable=False),
    sa.Column("password", sa.Text),
    # A counter without a comment gets one from its engine, which autogenerate would remove.
    sa.Column("post_count", sa.Integer, nullable=False, server_default="0", comment="The visible posts."),
)
posts = sa.Table(
    "posts",
    metadata,
    sa.Column("id", sa.Integer, primary_key=True),
    member("author_id", primary_key=False),
    sa.Column("hidden", sa.Boolean, nullable=False, server_default="false"),
    sa.Column("made_at", sa.DateTime(timezone=True), nullable=False),
)
consents = sa.Table(
    "consents",
    metadata,
    member("user_id"),
    sa.Column("category", sa.Text, nullable=False),
    sa.Column("enabled", sa.Boolean, nullable=False),
)
choices = sa.Table("choices", metadata, member("chooser"), member("target"), sa.Column("yes", sa.Boolean, nullable=False))
contacts = sa.Table("contacts", metadata, member("a"), member("b"), sa.CheckConstraint("a < b", name="contacts_order"))

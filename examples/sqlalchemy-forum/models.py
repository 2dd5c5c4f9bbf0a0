"""The tables of docs/sqlalchemy.md."""

from sqlalchemy import Connection, ForeignKey, Table, event, text
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column


class Base(DeclarativeBase):
    pass


class Topic(Base):
    __tablename__ = "topics"
    id: Mapped[int] = mapped_column(primary_key=True)
    title: Mapped[str]
    reply_count: Mapped[int] = mapped_column(
        server_default="0", comment="Maintained by a rollup.")
    view_count: Mapped[int] = mapped_column(server_default="0")


class Reply(Base):
    __tablename__ = "replies"
    id: Mapped[int] = mapped_column(primary_key=True)
    topic_id: Mapped[int] = mapped_column(ForeignKey("topics.id"), index=True)


@event.listens_for(Base.metadata, "after_create")
def add_features(_: object, connection: Connection,
                 tables: list[Table], **options: object) -> None:
    is_new = any(table.name == "topics" for table in tables)
    if not is_new or connection.dialect.name != "postgresql":
        return
    connection.execute(text("""SELECT community_core.create_rollup(
        'topics', 'reply_count', 'count(*)', 'replies')"""))
    connection.execute(text("""SELECT community_core.audit_tables(
        exclude => '{topics.view_count}')"""))

"""Lets PostgreSQL-Audit audit existing tables with its default statement triggers and indexes.

usage: install_postgresql_audit.py DATABASE TABLE ...
"""

import sys

import sqlalchemy
from postgresql_audit import versioning_manager
from sqlalchemy import orm


class Base(orm.DeclarativeBase):
    pass


def main(database: str, *tables: str) -> None:
    versioning_manager.init(Base)
    # The table `transaction` has a column for the user, but none for a request id.
    versioning_manager.transaction_cls.request_id = sqlalchemy.Column(sqlalchemy.Uuid)
    # PostgreSQL-Audit adds the column `actor_id` when the mappers are configured.
    orm.configure_mappers()

    with sqlalchemy.create_engine(f"postgresql+psycopg:///{database}").begin() as connection:
        Base.metadata.create_all(connection)
        for name in tables:
            table = sqlalchemy.Table(name, Base.metadata, autoload_with=connection)
            connection.execute(versioning_manager.build_audit_table_query(table))


if __name__ == "__main__":
    main(*sys.argv[1:])

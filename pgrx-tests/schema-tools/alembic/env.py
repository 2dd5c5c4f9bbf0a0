"""Alembic's usual environment. Without include_schemas, autogenerate does not see the side schema."""

from alembic import context
from models import metadata
from sqlalchemy import create_engine

with create_engine("postgresql+psycopg://").connect() as connection:
    context.configure(connection=connection, target_metadata=metadata)
    with context.begin_transaction():
        context.run_migrations()

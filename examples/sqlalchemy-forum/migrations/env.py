"""Migrates the database of PGHOST, PGUSER and PGDATABASE."""

from logging.config import fileConfig

from alembic import context
from models import Base
from sqlalchemy import NullPool, create_engine

if context.config.config_file_name is not None:
    fileConfig(context.config.config_file_name)

with create_engine("postgresql+psycopg://", poolclass=NullPool).connect() as connection:
    context.configure(connection=connection, target_metadata=Base.metadata)
    with context.begin_transaction():
        context.run_migrations()

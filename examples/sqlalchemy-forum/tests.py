"""Tests docs/sqlalchemy.md. PGUSER must be able to create databases that have the extension."""

import asyncio
import io
import os
import subprocess
import unittest
import uuid
from contextlib import redirect_stderr

from actor import act_as
from alembic import command
from alembic.config import Config
from models import Base, Reply, Topic
from sqlalchemy import create_engine, select, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session

CONFIG = Config("alembic.ini")
ENTRIES = "SELECT changes -> 'title' ->> 1, actor FROM community_core.audit_feed('topics', page_size => NULL)"


class Guide(unittest.TestCase):
    def setUp(self):
        os.environ["PGDATABASE"] = f"test_{uuid.uuid4().hex}"
        subprocess.run(["createdb"], check=True)
        self.addCleanup(subprocess.run, ["dropdb", os.environ["PGDATABASE"]], check=True)
        self.engine = self.connect("psycopg")

    def connect(self, driver):
        engine = create_engine(f"postgresql+{driver}://", pool_size=1)
        self.addCleanup(engine.dispose)
        return engine

    def sql(self, statement):
        with self.engine.execution_options(isolation_level="AUTOCOMMIT").connect() as connection:
            result = connection.execute(text(statement))
            return result.all() if result.returns_rows else None

    def create_tables_without_features(self):
        for table in Base.metadata.sorted_tables:
            table.create(self.engine)

    def assert_features_work(self):
        command.check(CONFIG)
        with Session(self.engine) as session:
            topic = Topic(title="Hello", view_count=9)
            session.add(topic)
            session.flush()
            session.add(Reply(topic_id=topic.id))
            session.commit()
            self.assertEqual(topic.reply_count, 1)

        self.sql("DELETE FROM replies; DELETE FROM topics")
        self.sql("""SELECT community_core.undo_transaction(
                        'topics', (SELECT entry FROM community_core.audit_feed('topics') LIMIT 1))""")
        self.assertEqual(self.sql("SELECT title, reply_count, view_count FROM topics"), [("Hello", 1, 0)])
        self.sql("CALL community_core.maintain()")
        self.assertEqual(self.sql("SELECT community_core.doctor()"), [("No problems found.",)])

    def test_the_migration_adds_the_features_to_existing_tables(self):
        self.create_tables_without_features()
        command.upgrade(CONFIG, "head")
        self.assert_features_work()

    def test_create_all_with_stamp_adds_the_features_and_can_be_repeated(self):
        Base.metadata.create_all(self.engine)
        Base.metadata.drop_all(self.engine)
        Base.metadata.create_all(self.engine)
        Base.metadata.create_all(self.engine)
        command.stamp(CONFIG, "head")
        self.assert_features_work()

    def test_create_all_reverts_no_later_migration_and_works_on_sqlite(self):
        Base.metadata.create_all(self.engine)
        self.sql("SELECT community_core.drop_rollup('topics', 'reply_count')")
        Base.metadata.create_all(self.engine)
        self.assertEqual(self.sql("SELECT * FROM community_core.rollups()"), [])
        Base.metadata.create_all(create_engine("sqlite://"))

    def test_an_erasure_covers_the_writes_that_the_commit_flushes(self):
        Base.metadata.create_all(self.engine)
        self.sql("SELECT community_core.declare_people('topics')")
        self.sql("INSERT INTO topics (id, title) VALUES (1, 'Ada'), (2, 'Bob'), (3, 'Cy')")
        with Session(self.engine) as session, session.begin():
            for topic in session.scalars(select(Topic)).all():
                topic.title = "Anonymous"
            session.execute(text("SELECT community_core.erase_person('topics', '1')"))
            session.execute(text("SELECT community_core.erase_audit_record('topics', '2')"))
        kept = self.sql("SELECT key FROM community_core.audit_feed('topics') WHERE changes IS NOT NULL")
        self.assertEqual(kept, [("3",), ("3",)])

    def test_the_logger_in_alembic_ini_prints_warnings(self):
        with redirect_stderr(io.StringIO()) as printed:
            command.current(CONFIG)
            for driver in ("psycopg", "psycopg2"):
                with self.connect(driver).connect() as connection:
                    connection.execute(text("DO $$ BEGIN RAISE WARNING 'careful'; END $$"))
        self.assertEqual(printed.getvalue().count("careful"), 2)

    def test_the_actor_outlasts_commits_and_rollbacks_but_not_its_session(self):
        Base.metadata.create_all(self.engine)
        for driver in ("psycopg", "psycopg2"):
            engine = self.connect(driver)
            with Session(engine) as session:
                session.scalar(select(Topic))
                act_as(session, 7)
                for end in (session.commit, session.rollback, session.commit):
                    session.add(Topic(title="Signed in"))
                    session.flush()
                    end()
            with Session(engine) as session, session.begin():
                session.add(Topic(title="Guest"))
        self.assertEqual(self.sql(ENTRIES), [("Guest", None), ("Signed in", "7"), ("Signed in", "7")] * 2)
        contexts = self.sql("SELECT count(*) FROM public_audit.audit_log WHERE actor_id = '7' GROUP BY context")
        self.assertEqual(contexts, [(2,), (2,)])

    def test_the_transactions_of_a_job_are_reverted_together(self):
        Base.metadata.create_all(self.engine)
        self.sql("INSERT INTO topics (id, title) VALUES (1, 'Hello'), (2, 'Rules')")
        with Session(self.engine) as session:
            act_as(session, None, "ticket 4711")
            for topic in session.scalars(select(Topic)).all():
                topic.title = "Closed"
                session.commit()
        feed = "community_core.audit_feed('topics', context => 'ticket 4711')"
        self.assertEqual(self.sql(f"SELECT count(DISTINCT transaction_id) FROM {feed}"), [(2,)])

        self.sql("SELECT community_core.revert_changes('topics', context => 'ticket 4711')")
        self.assertEqual(self.sql("SELECT title FROM topics ORDER BY id"), [("Hello",), ("Rules",)])

    def test_concurrent_async_sessions_keep_their_own_actors(self):
        user_ids = [None, *map(str, range(19))]

        async def request(engine, user_id):
            async with AsyncSession(engine) as session:
                await session.run_sync(act_as, user_id)
                for _ in range(3):
                    session.add(Topic(title=f"By {user_id}"))
                    await session.commit()

        async def serve(driver):
            engine = create_async_engine(f"postgresql+{driver}://", pool_size=3, max_overflow=0)
            async with engine.begin() as connection:
                await connection.run_sync(Base.metadata.create_all)
            await asyncio.gather(*(request(engine, user_id) for user_id in user_ids))
            await engine.dispose()

        for driver in ("asyncpg", "psycopg"):
            asyncio.run(serve(driver))
        self.assertCountEqual(self.sql(ENTRIES), [(f"By {user_id}", user_id) for user_id in user_ids] * 6)

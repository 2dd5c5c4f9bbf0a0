import asyncio
import random
import threading
from contextlib import suppress
from unittest import skipUnless
from unittest.mock import patch

from asgiref.sync import async_to_sync, sync_to_async
from django.db import DataError, IntegrityError, OperationalError, connection, connections, transaction
from django.db.backends.postgresql.psycopg_any import is_psycopg3, sql
from django_community_core import acting
from django_community_core.actor import ActorSetter
from django_community_core.database import query
from django_community_core.statements import first_words

from .models import Label, Note
from .support import NEW_ENTRIES, Committed, run, write

INSERT = "INSERT INTO tests_note (text) VALUES ('')"


class Acting(Committed):
    def test_a_block_inside_a_request_has_its_own_actor(self):
        def work(_request):
            with acting(self.bob, "job"):
                write()
            write()

        self.request(work)
        self.assert_actors([self.bob, self.ada])

    def test_each_call_of_a_decorated_function_or_coroutine_is_a_block(self):
        @acting(self.bob)
        async def job(text):
            return (await Note.objects.acreate(text=text)).text

        async def two_jobs():
            return await asyncio.gather(job("a"), job(text="b"))

        self.assertEqual(async_to_sync(two_jobs)(), ["a", "b"])
        decorated = acting(self.ada)(write)
        decorated()
        decorated()
        write()
        self.assert_actors([self.bob, self.bob, self.ada, self.ada, None])
        self.assertEqual(len(set(self.contexts())), 5)

    def test_a_cancelled_block_keeps_its_actor_until_its_thread_has_ended(self):
        async def in_block(work):
            with acting(self.ada):
                await work()

        @acting(self.ada)
        async def decorated(work):
            await work()

        async def with_timeout(work):
            with acting(self.ada):
                await asyncio.wait_for(work(), 0.01)

        async def cancel(job):
            has_begun, is_cancelled = threading.Event(), threading.Event()
            has_returned = asyncio.Event()
            later = []

            def transfer():
                has_begun.set()
                is_cancelled.wait()
                write()

            async def write_later():
                await has_returned.wait()
                await Note.objects.acreate()

            async def work():
                later.append(asyncio.create_task(write_later()))
                await sync_to_async(transfer)()

            task = asyncio.create_task(job(work))
            await asyncio.to_thread(has_begun.wait)
            if job is not with_timeout:
                task.cancel()
            await asyncio.gather(task, return_exceptions=True)
            is_cancelled.set()
            has_returned.set()
            await later[0]
            await sync_to_async(connections.close_all)()

        for job in (in_block, decorated, with_timeout):
            asyncio.run(cancel(job))
        self.assert_actors([self.ada, None] * 3)

    def test_a_timeout_just_before_the_commit_loses_no_later_write(self):
        send = ActorSetter.send

        def time_out_at_commit(setter, statement):
            if statement == "COMMIT":
                raise TimeoutError
            send(setter, statement)

        with acting(self.ada), patch.object(ActorSetter, "send", time_out_at_commit), self.assertRaises(TimeoutError):
            write()
        with acting(self.bob):
            write()
        connection.close()
        self.assert_actors([self.bob])

    def test_any_text_can_be_an_id_or_a_context(self):
        text = "O'Hara \\ \"100%s\"; é"
        with acting(text, text):
            write()
        with acting(0) as context:
            write()
        self.assertEqual(query("default", NEW_ENTRIES, self.start), [(text, text), ("0", context)])

    def test_every_spelling_of_a_write_has_the_actor(self):
        spellings = [
            f"/* a tag */ -- select\n {INSERT.lower()}",
            f"WITH added AS ({INSERT}) SELECT 1",
            "MERGE INTO tests_note USING (SELECT) AS one ON false WHEN NOT MATCHED THEN INSERT (text) VALUES ('')",
            INSERT.encode(),
            sql.SQL("INSERT INTO {} (text) VALUES ('')").format(sql.Identifier("tests_note")),
        ]
        for spelling in spellings:
            self.request(lambda _, spelling=spelling: run(spelling), "GET")
        with acting(self.ada), connection.cursor() as cursor:
            cursor.executemany("INSERT INTO tests_note (text) VALUES (%s)", [["a"], ["b"]])
            with transaction.atomic():
                run(f"DO $$ BEGIN {INSERT}; END $$")
        self.assert_actors([self.ada] * 8)

    def test_a_string_of_several_statements_has_the_actor(self):
        strings = [
            f"LOCK tests_note; {INSERT}",
            f"SELECT ';'; {INSERT};",
            f"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; {INSERT}",
            f"BEGIN ISOLATION LEVEL REPEATABLE READ; {INSERT}; COMMIT",
            f"SET LOCAL lock_timeout = '1s'; DO $$ BEGIN {INSERT}; END $$",
        ]
        for string in strings:
            self.request(lambda _, string=string: run(string), "GET")
        with acting(self.ada, "O'Hara \\ 100%s"), transaction.atomic():
            run("LOCK tests_note; SELECT add_note()")
        write()
        self.assert_actors([self.ada] * 6 + [None])
        self.assertEqual(self.contexts()[5], "O'Hara \\ 100%s")

    def test_a_string_that_begins_a_transaction_leaves_it_open(self):
        for end in ("ROLLBACK", "COMMIT"):
            with acting(self.ada):
                run(f"BEGIN; {INSERT}")
            write()
            run(end)
        self.assert_actors([self.ada, None])

    def test_random_strings_are_split_only_at_semicolons_outside_quotes_and_comments(self):
        fillers = ["';x'", "'\\'", "'a'';x'", "E'\\';x'", '";x"', "$$;x$$", "$a$;$$;x$a$", "a$b$", "$1", "-- ;x'\n", "/* ;x' */"]
        for seed in range(200):
            chance = random.Random(seed)
            words = chance.choices(["LOCK", "INSERT", "SELECT"], k=chance.randint(1, 4))
            statements = [" ".join([word, *chance.choices(fillers, k=3)]) for word in words]
            self.assertEqual(list(first_words(";".join(statements) + chance.choice(["", ";"]))), words, statements)

    @skipUnless(is_psycopg3, "psycopg2 prepares no statements")
    def test_an_autocommitted_write_works_if_every_statement_is_prepared(self):
        connection.close()
        self.addCleanup(connection.close)
        options = {"server_side_binding": True, "prepare_threshold": 0}
        with patch.dict(connection.settings_dict["OPTIONS"], options), acting(self.ada):
            write()
            with transaction.atomic():
                write()
            self.assertEqual(connection.connection.prepare_threshold, 0)
        self.assert_actors([self.ada, self.ada])

    def test_statements_that_depend_on_their_transaction_still_work(self):
        notes = [write().pk for _ in range(3)]
        with acting(self.ada):
            run("VACUUM tests_note")
            run("CALL community_core.maintain()")
            with transaction.atomic():
                run("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
            for note in Note.objects.filter(pk__in=notes).iterator(chunk_size=1):
                note.delete()
        self.assert_actors([None] * 3 + [self.ada] * 3)

    def test_a_failed_statement_commit_or_connection_raises_its_own_error(self):
        with acting(self.ada):
            with self.assertRaises(DataError):
                run("SELECT add_note(), 1 / (random() * 0)")
            with self.assertRaises(IntegrityError):
                Label.objects.create(note_id=-1)
            write()
            with self.assertRaises(OperationalError):
                run("SELECT pg_terminate_backend(pg_backend_pid())")
            connection.close()
            write()
        self.assert_actors([self.ada, self.ada])

    def test_a_failed_commit_causes_no_warning(self):
        connection.close()
        self.addCleanup(connection.close)
        connection.ensure_connection()
        notices = []
        if is_psycopg3:
            connection.connection.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        else:
            connection.connection.notices = notices
        with acting(self.ada), self.assertRaises(IntegrityError):
            Label.objects.create(note_id=-1)
        self.assertEqual(notices, [])

    def test_without_autocommit_nothing_is_committed(self):
        transaction.set_autocommit(False)
        with acting(self.ada):
            write()
        transaction.rollback()
        transaction.set_autocommit(True)
        self.assert_actors([])

    def test_a_rollback_to_a_savepoint_brings_no_actor_back(self):
        with transaction.atomic():
            with acting(self.ada):
                write()
                savepoint = transaction.savepoint()
            write()
            transaction.savepoint_rollback(savepoint)
            write()
        self.assert_actors([self.ada, None])

    def test_random_blocks_and_savepoints_give_each_write_the_innermost_actor(self):
        expected = []
        for seed in range(40):
            expected += self.run_steps(random.Random(seed), None, depth=4)
        self.assertGreater(len(expected), 100)
        self.assert_actors(expected)

    def run_steps(self, chance, actor, depth):
        """Returns the actors of the writes that were not rolled back."""
        actors = []
        for step in chance.choices(["write", "select", "acting", "atomic", "fail"], k=3 if depth else 0):
            if step == "acting":
                inner = chance.choice([self.ada, self.bob, None])
                with acting(inner):
                    actors += self.run_steps(chance, inner, depth - 1)
            elif step == "atomic":
                with transaction.atomic():
                    actors += self.run_steps(chance, actor, depth - 1)
            elif step == "fail":
                with suppress(DataError), transaction.atomic():
                    self.run_steps(chance, actor, depth - 1)
                    run("SELECT 1 / 0")
            else:
                run(INSERT if step == "write" else "SELECT add_note()")
                actors.append(actor)
        return actors

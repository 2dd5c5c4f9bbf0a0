"""Runs Alembic and drizzle-kit on tables with every engine, each in a database of its own on the server of PGHOST.

Each tool creates the tables. With the engines on them it must find nothing to change, and they must follow its rename.
"""

import os
import pty
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

HERE = Path(__file__).resolve().parent
ALEMBIC = [sys.executable, "-B", "-m", "alembic"]
DRIZZLE = ["node", "node_modules/drizzle-kit/bin.cjs"]


def run(*command: str, says: str = "", fails: bool = False) -> None:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300, check=False)
    output = done.stdout + done.stderr
    if (done.returncode != 0) != fails or says not in output:
        raise SystemExit(f"{' '.join(command)}: expected {says!r} and {'failure' if fails else 'success'}, got:\n{output}")


def psql(*arguments: str) -> None:
    run("psql", "-qX", "-v", "ON_ERROR_STOP=1", *arguments)


def rename_column(file: str) -> None:
    Path(file).write_text(Path(file).read_text().replace('"hidden"', '"is_hidden"'))


def choose_rename(*command: str) -> None:
    """Answers drizzle-kit's question whether the column is new or renamed, which it asks only on a terminal."""
    terminal, its_end = pty.openpty()
    with subprocess.Popen(["timeout", "300", *command], stdin=its_end, stdout=its_end, stderr=its_end) as tool:
        os.close(its_end)
        output, is_answered = b"", False
        try:
            while chunk := os.read(terminal, 4096):
                output += chunk
                if b"rename column" in output and not is_answered:
                    is_answered = True
                    os.write(terminal, b"\x1b[B\r")
        except OSError:
            pass  # Linux reports the end of a terminal's output as an error.
    os.close(terminal)
    if tool.returncode != 0 or not is_answered:
        raise SystemExit(f"{' '.join(command)} renamed nothing:\n{output.decode()}")


def alembic() -> None:
    Path("versions").mkdir()
    run(*ALEMBIC, "revision", "--autogenerate", "--message", "tables")
    run(*ALEMBIC, "upgrade", "head")
    psql("-f", str(HERE / "engines.sql"))
    run(*ALEMBIC, "check", says="No new upgrade operations")

    # Autogenerate writes a rename as a new column and a dropped one. The engines refuse that, and the author corrects it.
    rename_column("models.py")
    run(*ALEMBIC, "revision", "--autogenerate", "--message", "rename")
    run(*ALEMBIC, "upgrade", "head", says="DependentObjectsStillExist", fails=True)
    [revision] = Path("versions").glob("*_rename.py")
    rename = "op.alter_column('posts', 'hidden', new_column_name='is_hidden')"
    revision.write_text(re.sub(r"op\.add_column.*\n.*op\.drop_column.*", rename, revision.read_text()))
    run(*ALEMBIC, "upgrade", "head")
    run(*ALEMBIC, "check", says="No new upgrade operations")


def drizzle_push() -> None:
    run(*DRIZZLE, "push", says="Changes applied")
    psql("-f", str(HERE / "engines.sql"))
    run(*DRIZZLE, "push", says="No changes detected")
    rename_column("schema.ts")
    choose_rename(*DRIZZLE, "push")
    run(*DRIZZLE, "push", says="No changes detected")


def drizzle_generate() -> None:
    run(*DRIZZLE, "generate")
    run(*DRIZZLE, "generate", "--custom", "--name", "engines")
    shutil.copy(HERE / "engines.sql", "migrations/0001_engines.sql")
    run(*DRIZZLE, "migrate")
    rename_column("schema.ts")
    choose_rename(*DRIZZLE, "generate")
    run(*DRIZZLE, "migrate")
    run(*DRIZZLE, "generate", says="No schema changes")


def check(folder: str, steps: Callable[[], None]) -> None:
    os.environ["PGDATABASE"] = steps.__name__
    psql("-d", "postgres", "-c", f"CREATE DATABASE {steps.__name__}")
    psql("-c", "SET community_core.modules = 'none'; CREATE EXTENSION community_core")
    with tempfile.TemporaryDirectory() as copy:
        for file in (HERE / folder).iterdir():
            if file.is_dir():
                Path(copy, file.name).symlink_to(file)
            else:
                shutil.copy(file, copy)
        os.chdir(copy)
        steps()
        os.chdir(HERE)
    psql("-f", str(HERE / "writes.sql"))
    print(f"{steps.__name__}: a second run changes nothing, and every engine follows a rename")


if __name__ == "__main__":
    check("alembic", alembic)
    check("drizzle", drizzle_push)
    check("drizzle", drizzle_generate)

"""Runs the examples of the reference in a database that holds the fixture of their topic."""

import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

FIXTURES = Path(__file__).resolve().parent / "fixtures"
FAILS = "-- This fails:"
SETTINGS = {"PGOPTIONS": "-c client_min_messages=warning -c DateStyle=ISO", "PGTZ": "UTC", "PGCLIENTENCODING": "UTF8"}
# The table that psql prints for a function that returns void.
VOID = re.compile(r"^ \w+\n-+\n\n\n", re.MULTILINE)


class ExampleError(Exception):
    """An example or a fixture did not run as its text says."""


def psql(database: str, script: str) -> subprocess.CompletedProcess[str]:
    command = ["psql", "-qX", "--set=ON_ERROR_STOP=1", "--set=SHOW_CONTEXT=never", "--pset=footer=off", "--pset=null=NULL", database]
    return subprocess.run(command, input=script, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                          env=os.environ | SETTINGS, check=False)


def execute(database: str, script: str) -> None:
    if (result := psql(database, script)).returncode:
        raise ExampleError(result.stdout)


@contextmanager
def copy_of(template: str, name: str) -> Iterator[str]:
    execute("postgres", f"CREATE DATABASE {name} TEMPLATE {template} ENCODING UTF8")
    try:
        yield name
    finally:
        execute("postgres", f"DROP DATABASE {name} WITH (FORCE)")


@contextmanager
def fixture(topic: str) -> Iterator[str]:
    """Yields a new database with the extension, no module, and fixtures/<topic>.sql if that exists."""
    with copy_of("template0", f"reference_{os.getpid()}") as database:
        execute(database, "SET community_core.modules = 'none'; CREATE EXTENSION community_core;")
        if (file := FIXTURES / f"{topic}.sql").exists():
            execute(database, f"\\i '{file}'")
        yield database


def run_once(database: str, example: str) -> str:
    script = example.replace(FAILS, f"\\echo '{FAILS}'")
    # A transaction cannot take back a commit, so such an example gets a copy of the database.
    if re.search(r"^(CALL|BEGIN|COMMIT)\b", example, re.MULTILINE):
        with copy_of(database, f"{database}_copy") as copy:
            result = psql(copy, script)
    else:
        result = psql(database, f"BEGIN;\n{script}\n;ROLLBACK;")
    if bool(result.returncode) != (FAILS in result.stdout):
        raise ExampleError(f"has an example that {'fails' if result.returncode else 'should fail'}:\n{result.stdout}")
    lines = result.stdout.replace(f"{FAILS}\n", "").splitlines()
    return VOID.sub("", "".join(f"{line.rstrip()}\n" for line in lines)).strip("\n")


def run(database: str, example: str) -> str:
    """Returns what psql prints for an example. Runs it twice, because CI compares the reference with a new one."""
    output = run_once(database, example)
    if not output:
        raise ExampleError("has an example without output")
    if output != run_once(database, example):
        raise ExampleError(f"has an example whose output changes from run to run:\n{output}")
    return output

"""Runs the examples of the reference in a database that holds the fixture of their topic or module."""

import json
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

FIXTURES = Path(__file__).resolve().parent / "fixtures"
FAILS = "-- This fails:"
SETTINGS = {"PGOPTIONS": "-c client_min_messages=warning -c DateStyle=ISO", "PGTZ": "UTC", "PGCLIENTENCODING": "UTF8"}
# The table that psql prints for a function that returns void.
VOID = re.compile(r"^ \w+\n-+\n\n\n", re.MULTILINE)
# The line that names the caller of the statements below it, and each caller's claims.
CALLER = re.compile(r"^-- As (.+):$", re.MULTILINE)
CLAIMS = {"a guest": {"role": "anon"}, "the service": {"role": "service_role"}} | {
    name: {"role": "authenticated", "sub": f"00000000-0000-4000-8000-{number:012}"} for number, name in enumerate(("Ada", "Ben", "Cleo"), 1)}


class ExampleError(Exception):
    """An example or a fixture did not run as its text says."""


def act_as(line: re.Match[str]) -> str:
    if not (claims := CLAIMS.get(line[1])):
        raise ExampleError(f'has the caller "{line[1]}", which is not one of: {", ".join(CLAIMS)}')
    return f"SET ROLE {claims['role']}; SET request.jwt.claims = '{json.dumps(claims)}';"


def psql(database: str, script: str) -> subprocess.CompletedProcess[str]:
    command = ["psql", "-qX", "--set=ON_ERROR_STOP=1", "--set=SHOW_CONTEXT=never", "--pset=footer=off", "--pset=null=NULL", database]
    return subprocess.run(command, input=CALLER.sub(act_as, script), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          encoding="utf-8", env=os.environ | SETTINGS, check=False)


def execute(database: str, script: str) -> str:
    if (result := psql(database, script)).returncode:
        raise ExampleError(result.stdout)
    return result.stdout


@contextmanager
def copy_of(template: str, name: str) -> Iterator[str]:
    execute("postgres", f"CREATE DATABASE {name} TEMPLATE {template} ENCODING UTF8")
    try:
        yield name
    finally:
        execute("postgres", f"DROP DATABASE {name} WITH (FORCE)")


@dataclass
class Fixture:
    """A database, and the psql lines that run before each example."""

    database: str
    preamble: str = ""


@contextmanager
def installed(modules: str) -> Iterator[str]:
    with copy_of("template0", f"reference_{os.getpid()}") as database:
        execute(database, f"SET community_core.modules = '{modules}'; CREATE EXTENSION community_core;")
        yield database


@contextmanager
def topic_fixture(topic: str) -> Iterator[Fixture]:
    """Yields a new database with the extension, no module, and fixtures/<topic>.sql if that exists."""
    with installed("none") as database:
        if (file := FIXTURES / f"{topic}.sql").exists():
            execute(database, f"\\i '{file}'")
        yield Fixture(database)


def module_rows(module: str) -> str:
    """Returns the script that makes the rows of a module's examples."""
    files = (FIXTURES / "modules" / f"{name}.sql" for name in ("accounts", module))
    return f"SET search_path = {module};\n" + "\n".join(file.read_text() for file in files)


@contextmanager
def module_fixture(module: str) -> Iterator[Fixture]:
    """Yields a new database with one module and its rows. The examples get the psql variables that the fixture sets."""
    with installed(module) as database:
        variables = re.findall(r"^([a-z_]+) = ('.*')$", execute(database, module_rows(module) + "\\set"), re.MULTILINE)
        yield Fixture(database, f"SET search_path = {module};\n" + "".join(f"\\set {name} {value}\n" for name, value in variables))


def run_once(fixture: Fixture, example: str) -> str:
    script = fixture.preamble + example.replace(FAILS, f"\\echo '{FAILS}'")
    # A transaction cannot take back a commit, so such an example gets a copy of the database.
    if re.search(r"^(CALL|BEGIN|COMMIT)\b", example, re.MULTILINE):
        with copy_of(fixture.database, f"{fixture.database}_copy") as copy:
            result = psql(copy, script)
    else:
        result = psql(fixture.database, f"BEGIN;\n{script}\n;ROLLBACK;")
    if bool(result.returncode) != (FAILS in result.stdout):
        raise ExampleError(f"has an example that {'fails' if result.returncode else 'should fail'}:\n{result.stdout}")
    lines = result.stdout.replace(f"{FAILS}\n", "").splitlines()
    return VOID.sub("", "".join(f"{line.rstrip()}\n" for line in lines)).strip("\n")


def run(fixture: Fixture, example: str) -> str:
    """Returns what psql prints for an example. Runs it twice, because CI compares the reference with a new one."""
    output = run_once(fixture, example)
    if not output:
        raise ExampleError("has an example without output")
    if output != run_once(fixture, example):
        raise ExampleError(f"has an example whose output changes from run to run:\n{output}")
    return output

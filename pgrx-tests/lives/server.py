"""Reaches the throwaway server that the PG* variables name."""
import os
import subprocess
from contextlib import closing

import psycopg2

DATABASE, TEMPLATE, OWNER, HEIR = (f"lives_{os.getpid()}{suffix}" for suffix in ("", "_template", "_owner", "_heir"))


def on_server(*statements: str, database: str = "") -> None:
    with closing(psycopg2.connect(dbname=database or os.environ.get("PGDATABASE", "postgres"))) as connection:
        connection.autocommit = True
        for statement in statements:
            connection.cursor().execute(statement)


def client(program: str, *options: str, dump: bytes = b"") -> bytes:
    return subprocess.run([program, "-Fc", "-d", DATABASE, *options], input=dump, capture_output=True, check=True).stdout

"""Tells from the text of a statement whether it can write."""

import re
from enum import Enum, auto

TOKEN = re.compile(r"--[^\n]*|/\*.*?\*/|(?P<word>\w+)", re.DOTALL)
WRITING_WORD = re.compile(r"\b(INSERT|UPDATE|DELETE|MERGE)\b", re.IGNORECASE)


class StatementKind(Enum):
    WRITE = auto()
    # Writes only if it calls a function that does.
    SELECT = auto()
    # Can write, and can also commit, which fails inside a transaction.
    PROCEDURE = auto()
    ROLLBACK = auto()
    # Needs no actor. Some, such as VACUUM and SET TRANSACTION, would fail after a statement that sets one.
    OTHER = auto()


def kind_of(sql: str) -> StatementKind:
    words = (token["word"] for token in TOKEN.finditer(sql) if token["word"])
    match next(words, "").upper():
        case "INSERT" | "UPDATE" | "DELETE" | "MERGE" | "TRUNCATE" | "EXECUTE":
            return StatementKind.WRITE
        case "WITH" if WRITING_WORD.search(sql):
            return StatementKind.WRITE
        case "SELECT" | "WITH":
            return StatementKind.SELECT
        case "CALL" | "DO":
            return StatementKind.PROCEDURE
        case "ROLLBACK":
            return StatementKind.ROLLBACK
        case _:
            return StatementKind.OTHER

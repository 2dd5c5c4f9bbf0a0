"""Tells from the text of a query whether it can write."""

import re
from collections.abc import Iterator
from enum import Enum, auto
from typing import NamedTuple

# Comments and quoted text are matched only so that their words and semicolons are skipped.
TOKEN = re.compile(
    r"""--[^\n]* | /\*.*?\*/ | "[^"]*" | '[^']*' | [Ee]'(?:[^'\\]|\\.|'')*' | (?P<tag>\$(?:[^\W\d]\w*)?\$).*?(?P=tag)
    | (?P<word>\w[\w$]*) | (?P<end>;)""",
    re.DOTALL | re.VERBOSE,
)
WRITING_WORD = re.compile(r"\b(INSERT|UPDATE|DELETE|MERGE)\b", re.IGNORECASE)
UNDO_CALL = re.compile(r"community_core\.(revert_changes|restore_row)\(")


class StatementKind(Enum):
    WRITE = auto()
    # Writes only if it calls a function that does.
    SELECT = auto()
    # Can write, and can also commit, which fails inside a transaction.
    PROCEDURE = auto()
    ROLLBACK = auto()
    # Needs no actor. Some, such as VACUUM and SET TRANSACTION, would fail after a statement that sets one.
    OTHER = auto()


class Query(NamedTuple):
    """A string of one or more statements."""

    kind: StatementKind
    # It begins with a statement such as LOCK or SET TRANSACTION, which must precede the transaction's snapshot.
    delays_snapshot: bool = False
    # It contains BEGIN, so the application ends the transaction itself.
    begins_transaction: bool = False


def describe(sql: str) -> Query:
    words = list(first_words(sql)) or [""]
    kinds = [kind_of(word, sql) for word in words]
    if len(kinds) == 1 or kinds[0] is StatementKind.ROLLBACK:
        return Query(kinds[0])

    # Several statements always run in a transaction, so a procedure among them cannot commit.
    if StatementKind.WRITE in kinds or StatementKind.PROCEDURE in kinds:
        kind = StatementKind.WRITE
    elif StatementKind.SELECT in kinds:
        kind = StatementKind.SELECT
    else:
        kind = StatementKind.OTHER
    return Query(kind, kinds[0] is StatementKind.OTHER, "BEGIN" in words or "START" in words)


def first_words(sql: str) -> Iterator[str]:
    """Yields the first word of each statement, in capitals."""
    last_semicolon = sql.rfind(";")
    is_first = True
    for token in TOKEN.finditer(sql):
        if token["end"]:
            is_first = True
        elif token["word"] and is_first:
            yield token["word"].upper()
            is_first = False
            if token.start() > last_semicolon:  # Spares a large bulk_create() the scan.
                return


def kind_of(first_word: str, sql: str) -> StatementKind:
    match first_word:
        case "INSERT" | "UPDATE" | "DELETE" | "MERGE" | "TRUNCATE" | "EXECUTE":
            return StatementKind.WRITE
        case "WITH" if WRITING_WORD.search(sql):
            return StatementKind.WRITE
        case "SELECT" if UNDO_CALL.search(sql):
            return StatementKind.WRITE
        case "SELECT" | "WITH":
            return StatementKind.SELECT
        case "CALL" | "DO":
            return StatementKind.PROCEDURE
        case "ROLLBACK":
            return StatementKind.ROLLBACK
        case _:
            return StatementKind.OTHER

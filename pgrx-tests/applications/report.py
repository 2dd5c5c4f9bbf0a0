"""Prints each claim with its outcome, so that one run shows all faults."""

import sys
from functools import partial
from typing import NoReturn

from django_community_core.database import query

sql = partial(query, "default")

# The excluded columns of each recorded table.
Tables = dict[str, list[str]]


def rows(tables: Tables) -> set[tuple[str, str]]:
    return {
        (table, row) for table, excluded in tables.items() for (row,) in sql(f"SELECT (to_jsonb(t) - %s::text[])::text FROM {table} t", excluded)
    }


class Report:
    def __init__(self) -> None:
        self.failures = 0

    def expect_none(self, claim: str, faults: object) -> None:
        print(f"FAILED  {claim}: {faults}" if faults else f"ok      {claim}", flush=True)
        self.failures += bool(faults)

    def finish(self) -> NoReturn:
        self.expect_none("the log verifies", sql("SELECT * FROM community_core.verify_audit()"))
        self.expect_none("the owner is no superuser", sql("SELECT rolname FROM pg_roles WHERE rolname = session_user AND rolsuper"))
        sys.exit(self.failures > 0)

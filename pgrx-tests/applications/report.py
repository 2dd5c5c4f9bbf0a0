"""Prints each claim with its outcome, so that one run shows all faults."""

import sys
from typing import NoReturn

from forum.community import sql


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

"""A copy of the project's scripts on a simulated machine, so that the tests install and build nothing."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
REAL_PROGRAMS = """awk basename bash cat chmod cp diff dirname echo env find grep gzip head install make mkdir mktemp rm sed sort
                   stat tar touch tr uname""".split()
PG_CONFIG = """prefix=${0%/bin/*}
case $1 in
    --version) echo "PostgreSQL ${prefix##*/}.1" ;;
    --bindir) echo "$prefix/bin" ;;
    --includedir-server) echo "$prefix" ;;
    --pkglibdir) echo /home/dba/lib ;;
    --sharedir) echo /home/dba/share ;;
esac"""


class MachineTest(unittest.TestCase):
    """Starts with compilers, but without apt, Git or PostgreSQL. All paths are relative to a temporary home."""

    def setUp(self) -> None:
        self.home = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.home)
        for folder in ("scripts", ".ci", "pgrx-tests/drivers", "pgrx-tests/releases/tools"):
            shutil.copytree(CHECKOUT / folder, self.home / folder)
        for file in ("Makefile", "Cargo.toml", "README.md", "CHANGELOG.md", "LICENSE"):
            shutil.copy(CHECKOUT / file, self.home)
        with (self.home / "scripts/system.sh").open("a") as system:
            system.write('debian_prefix() { echo "$HOME/debian/$1"; }\nown_prefix() { echo "$HOME/own/$1"; }\n')

        for name in ("cargo", "cc", "clang", "getent", "objcopy", "rustfmt", "strip"):
            self.program(f"bin/{name}", "")
        for name in REAL_PROGRAMS:
            (self.home / "bin" / name).symlink_to(str(shutil.which(name)))
        (self.home / "bin/python3").symlink_to(sys.executable)
        self.program("bin/id", "echo 1000")
        self.record("bin/sudo")

    def program(self, path: str, body: str) -> None:
        file = self.home / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.unlink(missing_ok=True)
        file.write_text(f"#!/bin/sh\n{body}\n")
        file.chmod(0o755)

    def record(self, *paths: str) -> None:
        """Replaces programs with ones that only note their calls."""
        for path in paths:
            self.program(path, 'echo "${0##*/}" "$@" >>"$HOME/calls"')

    def install_postgres(self, prefix: str) -> None:
        self.program(f"{prefix}/bin/pg_config", PG_CONFIG)
        self.program(f"{prefix}/bin/postgres", "")
        (self.home / prefix / "postgres.h").touch()

    def add_apt(self, offered: list[int]) -> None:
        self.record("bin/apt-get")
        self.program("bin/dpkg-query", "")
        self.program("bin/apt-cache", f'case "{offered}" in *${{2##*-}}*) echo "Candidate: 1" ;; *) echo "Candidate: (none)" ;; esac')

    def shell(self, command: str, *, fails: bool = False) -> str:
        """Returns the command's output, or its errors if it is expected to fail."""
        (self.home / "calls").write_text("")
        environment = {"HOME": str(self.home), "PATH": str(self.home / "bin"), "LIBCLANG_PATH": "given"}
        result = subprocess.run(command, shell=True, cwd=self.home, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode != 0, fails, result.stdout + result.stderr)
        return (result.stderr if fails else result.stdout).strip()

    def calls_of(self, command: str) -> list[str]:
        self.shell(command)
        return (self.home / "calls").read_text().splitlines()

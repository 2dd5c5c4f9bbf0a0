"""Tests the scripts for setup, packaging and checks. Run: python3 -B -m unittest discover -s pgrx-tests/scripts"""

import os
import random
import shutil
import subprocess
import tarfile

from machine import CHECKOUT, MachineTest

SUPPORTED = [15, 16, 17, 18, 19]


class Setup(MachineTest):
    def test_the_default_version_matches_a_model_on_random_machines(self) -> None:
        choices = random.Random(1)
        for _ in range(20):
            installed = choices.sample(range(14, 21), choices.randrange(3))
            offered = choices.sample(range(14, 21), choices.randrange(3))
            for folder in ("debian", "own"):
                shutil.rmtree(self.home / folder, ignore_errors=True)
            for major in installed:
                self.install_postgres(f"{choices.choice(['debian', 'own'])}/{major}")
            self.add_apt(offered)

            usable = [major for major in sorted(offered) + sorted(installed) if major in SUPPORTED]
            with self.subTest(installed=installed, offered=offered):
                if usable:
                    self.assertEqual(int(self.shell("scripts/pg-major")), 15 if 15 in usable else usable[-1])
                else:
                    self.assertIn("found no PostgreSQL 15 to 19", self.shell("scripts/pg-major", fails=True))

    def test_debian_13_gets_its_own_postgresql_and_root_runs_only_apt(self) -> None:
        self.add_apt([17])
        self.record("scripts/demo")
        # The upgrade from Debian 12 has left a server without headers.
        self.program("debian/15/bin/postgres", "")
        for command in ("make demo", "make demo PG_CONFIG=$HOME/debian/17/bin/pg_config"):
            update, install, demo = self.calls_of(command)
            self.assertEqual(update, "sudo apt-get update -qq")
            self.assertRegex(install, "apt-get install .* postgresql-17 postgresql-server-dev-17$")
            self.assertEqual(demo, "demo 17")

    def test_without_apt_the_targets_use_the_given_postgresql_or_that_on_the_path(self) -> None:
        self.install_postgres("opt/16")
        self.record("scripts/demo", "scripts/test")
        for command in ("make demo test PG_CONFIG=$HOME/opt/16/bin/pg_config", "PATH=$PATH:$HOME/opt/16/bin make demo test"):
            self.assertEqual(self.calls_of(command), ["demo 16", "test 16 --quick"])

    def test_without_apt_each_missing_tool_is_reported(self) -> None:
        self.install_postgres("own/16")
        self.assertIn(": objcopy clang;", self.shell("rm bin/objcopy bin/clang; make all", fails=True))

    def test_an_unusable_pg_config_is_refused_with_the_reason(self) -> None:
        self.install_postgres("opt/16")
        self.install_postgres("opt/20")
        (self.home / "opt/16/postgres.h").unlink()
        for argument, reason in (
            ("absent", "is not a program"),
            ("opt/20/bin/pg_config", "PG=20 is not supported"),
            ("opt/16/bin/pg_config", "has no server headers"),
            ("opt/16/bin/pg_config PG=17", "is PostgreSQL 16, not 17"),
        ):
            self.assertIn(reason, self.shell(f"make all PG_CONFIG=$HOME/{argument}", fails=True))

    def test_a_missing_or_old_node_is_refused_and_none_is_installed(self) -> None:
        self.add_apt([15])
        self.assertIn("Node.js 26 or newer is required, but PATH has none", self.shell("scripts/setup-node", fails=True))
        self.program("bin/node", "echo v24.11.0")
        self.assertIn("PATH has v24.11.0", self.shell("scripts/setup-node", fails=True))
        self.assertEqual((self.home / "calls").read_text(), "")

        self.program("bin/node", "echo v26.0.0")
        self.assertIn("npm is missing", self.shell("scripts/setup-node", fails=True))
        self.program("bin/npm", "")
        self.assertEqual(self.calls_of("scripts/setup-node"), [])


class Package(MachineTest):
    def test_the_tar_of_a_source_archive_has_its_date_the_notices_and_no_directory(self) -> None:
        self.install_postgres("own/16")
        self.program("bin/rustc", "echo host")
        self.program("scripts/build", 'install -D /dev/null "$2/home/dba/lib/community_core.so"')
        self.program("scripts/licence-notices", "echo the crates")
        os.utime(self.home / "Cargo.toml", (1000, 1000))
        self.shell("mkdir docs && scripts/package 16 out")

        with tarfile.open(next(self.home.glob("out/*.tar.gz"))) as archive:
            self.assertEqual({(member.isfile(), member.mtime) for member in archive}, {(True, 1000)})
        self.shell("mkdir root && tar -C root -xf out/* && scripts/image-files root image")
        self.assertIn("the crates", (self.home / "image/licenses/copyright").read_text())

    def test_the_notices_cover_linked_crates_even_without_a_licence_file(self) -> None:
        notices = subprocess.check_output([CHECKOUT / "scripts/licence-notices", "15"], encoding="utf-8")
        self.assertRegex(notices, r"\npgrx 0[^=]*Copyright[^=]*PgCentral[^=]*Permission is hereby granted")
        self.assertRegex(notices, r"\nicu_normalizer \d[^=]*UNICODE LICENSE")
        self.assertNotRegex(notices, r"\n(proptest|bindgen) \d")


class Checks(MachineTest):
    def setUp(self) -> None:
        super().setUp()
        files = [*self.home.glob("scripts/*"), *self.home.glob("pgrx-tests/**/*")]
        scripts = (file for file in files if file.is_file() and not file.suffix and file.name != "check")
        self.record("bin/cargo", *(str(file.relative_to(self.home)) for file in scripts))

    def test_a_change_selects_the_tests_of_its_behaviour(self) -> None:
        for file, expected in (
            ("sql/extension/pairs.sql", "^test 15 engines::pair:: "),
            ("sql/extension/a_new_topic.sql", "^test 15 .* sql_cases::$"),
            ("packages/django/pyproject.toml", "^test-django-package 15$"),
            ("packages/node/src/index.ts", "^test-typescript 15$"),
            ("LICENSE", "^cargo clippy"),
        ):
            self.program("bin/git", f"echo {file}")
            self.assertRegex(self.calls_of("scripts/check 15")[-1], expected)

    def test_the_parts_of_ci_together_run_the_checks_of_a_whole_run(self) -> None:
        def checks(command: str) -> list[str]:
            return sorted(call for call in self.calls_of(command) if not call.startswith(("setup", "copy-postgres")))

        whole = checks(".ci/run")
        parts = checks(".ci/run lint && .ci/run examples && .ci/run test-15")
        self.assertEqual(whole, [call for call in parts if "pg18" not in call])
        self.assertLess({"lint", "test-rails 15", "test 15 --quick", "test 15 --remaining"}, set(whole))

    def test_ci_fails_if_a_step_fails_in_the_foreground_or_the_background(self) -> None:
        for script in ("scripts/check-links", "scripts/test", "scripts/types"):
            self.program(script, "exit 1")
            self.shell(".ci/run", fails=True)
            self.record(script)

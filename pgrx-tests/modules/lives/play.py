"""Plays several members of a module concurrently with maintain(), and checks the module's rules after each round.

It fails on a broken rule or an unexpected error. It only lists deadlocks, because deleting an account can cause them.
The seed fixes each player's random choices, but not the generated ids or the order of commits.
"""
import argparse
import json
import os
import random
import re
import sys
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from typing import Any

import psycopg2
from psycopg2.extras import RealDictCursor
from scenario import Block, Scenario

MODULES = ["founders", "forum", "spaces", "linkup", "tenancy"]
ACTIONS_PER_ROUND = 100
REFUSAL = re.compile("22023|23...|42501|P0001")
EXPECTED_OUTCOMES = {"done", "refused", "deadlock"}

Row = dict[str, Any]
# The number of actions by outcome and name.
Outcomes = Counter[tuple[str, str]]


class Session:
    def __init__(self, database: str, schema: str) -> None:
        settings = f"-c search_path={schema},public -c deadlock_timeout=300ms -c statement_timeout=5min"
        self.connection = psycopg2.connect(dbname=database, options=settings)
        self.connection.autocommit = True
        self.cursor = self.connection.cursor(cursor_factory=RealDictCursor)

    def close(self) -> None:
        self.connection.close()

    def run(self, sql: str, values: Row | None = None) -> list[Row]:
        self.cursor.execute(re.sub(r"(?<!:):([a-z_]+)", r"%(\1)s", sql), values)
        return self.cursor.fetchall() if self.cursor.description else []

    def request(self, sql: str, values: Row, pause: float = 0) -> list[Row]:
        """Runs one transaction as values['me']. The pause stands for the round trip before COMMIT."""
        me = values.get("me")
        claims = {"role": "authenticated", "sub": me} if me else {"role": "service_role"}
        self.cursor.execute("BEGIN")
        try:
            if me != "owner":
                self.cursor.execute("SET LOCAL ROLE %s; SET LOCAL request.jwt.claims = %s", [claims["role"], json.dumps(claims)])
            rows = self.run(sql, values)
            time.sleep(pause)
            return rows
        finally:
            self.cursor.execute("COMMIT")


def outcome_of(error: psycopg2.Error) -> str:
    if error.pgcode == "40P01":
        return "deadlock"
    if REFUSAL.fullmatch(error.pgcode or ""):
        return "refused"
    return f"error {error.pgcode} {error.diag.message_primary}"


def choose_words(sql: str, dice: random.Random) -> str:
    return re.sub(r"\{([\w:,]+)\}", lambda words: dice.choice(words[1].split(",")), sql)


def play(session: Session, dice: random.Random, actions: list[Block], options: argparse.Namespace) -> Outcomes:
    """Plays one player's share of a round. An action without candidates does not count."""
    outcomes: Outcomes = Counter()
    while outcomes.total() * options.players < ACTIONS_PER_ROUND and (people := session.run("TABLE people")):
        [action] = dice.choices(actions, [action.weight for action in actions])
        query, *statements = (choose_words(statement, dice) for statement in action.statements)
        # A row of a deleted account has NULL in the column me.
        candidates = [row for row in session.run(query) if row.get("me", True)]
        if not candidates:
            continue
        values = dict(dice.choice(candidates), n=dice.randint(1, 99), key=f"k{dice.getrandbits(44):x}", other=dice.choice(people)["me"])
        sql = "; ".join(statements)
        start, outcome, message = time.time(), "done", ""
        try:
            session.request(sql, values, dice.random() * options.pause)
        except psycopg2.Error as error:
            outcome, message = outcome_of(error), str(error)
        outcomes[outcome, action.name] += 1
        options.journal.write(f"{start:.4f}\t{time.time():.4f}\t{action.name}\t{outcome}\t{sql!r}\t{values}\t{message!r}\n")
    return outcomes


def as_tuples(rows: list[Row]) -> set[tuple[str, ...]]:
    return {tuple(map(str, row.values())) for row in rows}


def broken_rules(owner: Session, scenario: Scenario) -> Iterator[str]:
    owner.run("DELETE FROM last_status; INSERT INTO last_status SELECT * FROM community_core.status()")
    for rule in scenario.of_kind("Never"):
        [query] = rule.statements
        for row in as_tuples(owner.run(query)):
            yield f"{rule.name} {row}"
    for rule in scenario.of_kind("Hidden"):
        visible, forbidden = rule.statements
        for person in owner.run("TABLE people"):
            for row in as_tuples(owner.request(visible, person)) & as_tuples(owner.run(forbidden, person)):
                yield f"Visible to {person['me']}: {rule.name} {row}"


def play_rounds(module: str, owner: Session, players: list[Session], options: argparse.Namespace) -> bool:
    """Stops after the first round that breaks a rule. Prints the outcomes, and returns whether the module passed."""
    scenario = Scenario(module)
    actions = scenario.of_kind("Action")
    dice = [random.Random(f"{options.seed} {number}") for number in range(len(players))]
    outcomes: Outcomes = Counter()
    broken: list[str] = []
    for block in scenario.of_kind("Setup"):
        owner.run("; ".join(block.statements))
    while outcomes.total() < options.actions and not broken:
        for block in scenario.of_kind("Each round"):
            owner.run("; ".join(block.statements), {"people": options.people})
        with ThreadPoolExecutor(len(players)) as pool:
            shares = pool.map(lambda player, own_dice: play(player, own_dice, actions, options), players, dice)
            owner.run("CALL community_core.maintain()")
            outcomes = sum(shares, outcomes)
        # The first call has skipped the rows that the players had locked.
        owner.run("CALL community_core.maintain()")
        broken = list(broken_rules(owner, scenario))

    totals = Counter(outcome for outcome, _ in outcomes.elements())
    print(f"{module}: {len(broken)} broken rules after {outcomes.total()} actions with seed {options.seed}: {dict(totals)}")
    for finding in broken:
        print(f"  {finding}")
    for (outcome, name), count in sorted(outcomes.items()):
        if outcome not in ("done", "refused"):
            print(f"  {name}: {count} x {outcome}")
    for action in actions:
        if not outcomes["done", action.name]:
            print(f"  {action.name}: never succeeded")
    return not broken and totals.keys() <= EXPECTED_OUTCOMES


def play_module(module: str, options: argparse.Namespace) -> bool:
    database = f"lives_{module}_{os.getpid()}"
    with ExitStack() as cleanup:
        server = cleanup.enter_context(closing(Session("postgres", "public")))
        server.run(f"CREATE DATABASE {database}")
        if not options.keep:
            cleanup.callback(server.run, f"DROP DATABASE {database} WITH (FORCE)")
        owner, *players = (cleanup.enter_context(closing(Session(database, module))) for _ in range(options.players + 1))
        owner.run(f"SET community_core.modules = '{module}'; CREATE EXTENSION community_core")
        owner.run("CREATE TABLE public.last_status AS SELECT * FROM community_core.status() WITH NO DATA")
        return play_rounds(module, owner, players, options)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("modules", nargs="*", default=MODULES)
    parser.add_argument("--actions", type=int, default=400, help="the number of actions in each module")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--players", type=int, default=4, help="concurrent sessions; 1 tells a race from a plain fault")
    parser.add_argument("--people", type=int, default=10, help="accounts; with fewer, more requests collide")
    parser.add_argument("--pause", type=float, default=0.005, help="the longest pause before COMMIT, in seconds")
    parser.add_argument("--journal", type=argparse.FileType("w"), default=os.devnull, help="a file that gets one line per action")
    parser.add_argument("--keep", action="store_true", help="keep the databases lives_MODULE_PID")
    options = parser.parse_args()
    failed = [module for module in options.modules if not play_module(module, options)]
    if failed:
        sys.exit(f"failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()

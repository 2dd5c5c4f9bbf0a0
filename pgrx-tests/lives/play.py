"""Plays random lives of a small application, and finds the promises that end while status() stays quiet.

A life is `kept` if the data bear out every promise, `named` if status() names each broken one, and otherwise SILENT.
If a migration is refused, the team follows the hint and repeats its create calls. If that fails too, the life goes without that event.
The PG* variables must name a superuser of a throwaway server, and pg_dump and pg_restore must be on the PATH.
"""
import argparse
import itertools
import random
import subprocess
from collections import Counter
from typing import NamedTuple

import harsh_events
import meaning_events  # noqa: F401 (the import registers the events)
import psycopg2
from application import Breach, Life
from events import EVENTS, work
from promises import check, is_named
from server import DATABASE, HEIR, OWNER, TEMPLATE, on_server


class Outcome(NamedTuple):
    traits: list[str]
    steps: list[str]
    refusals: list[str]
    warnings: list[tuple[str, str]]
    broken: list[Breach]
    silent: list[Breach]


def read_warnings(life: Life) -> list[tuple[str, str]]:
    return life.run("SELECT check_name, concat_ws(' ', object, detail, hint) FROM community_core.status() WHERE level <> 'ok'")


def take_reported_writes(life: Life) -> list[Breach]:
    """Removes the failed writes whose cause status() reports now. They leave no wrong data, so status() is rightly quiet after a repair."""
    failed = [breach for breach in life.breaches if breach.promise == "writes"]
    warnings = read_warnings(life) if failed else []
    reported = [breach for breach in failed if is_named(life, breach, warnings)]
    life.breaches = [breach for breach in life.breaches if breach not in reported]
    return reported


def play(seed: int, steps: list[str]) -> Outcome:
    life = Life(seed)
    traits = sorted(life.traits)
    life.declares_people = "declare_people_late" not in steps
    life.begin()
    reported: list[Breach] = []
    for index, step in enumerate(steps):
        name, *arguments = step.split()
        try:
            EVENTS[name][0](life, *arguments)
            life.end_deployment()
        except (psycopg2.Error, subprocess.CalledProcessError) as error:
            if life.connection.closed or getattr(error, "pgcode", "") in ("XX000", "42601"):
                raise  # A crash, an internal error or a mistake in this program is no refusal.
            life.close()
            outcome = play(seed, steps[:index] + steps[index + 1:])
            return outcome._replace(refusals=[f"{step}: {getattr(error, 'stderr', error)}", *outcome.refusals])
        reported += take_reported_writes(life)
    work(life)
    life.let_a_day_pass()
    warnings = read_warnings(life)
    check(life)
    life.close()
    broken = sorted(set(life.breaches))
    assert steps or not (broken or warnings), f"a life without events must be kept and quiet: {broken} {warnings}"
    assert steps or not life.refused_undos, "a life without events must allow each undo"
    return Outcome(traits, steps, [], warnings, reported + broken, [breach for breach in broken if not is_named(life, breach, warnings)])


def is_harsh(step: str) -> bool:
    return EVENTS[step.split()[0]][0].__module__ == harsh_events.__name__


def draw(seed: int) -> list[str]:
    """Every second life may have harsh events."""
    dice = random.Random(seed)
    names = [name for name in sorted(EVENTS) if seed % 2 or not is_harsh(name)]
    steps = [dice.choice(EVENTS[name][1]) for name in dice.sample(names, dice.randint(2, 4))]
    steps.insert(dice.randrange(len(steps)), "work")
    return steps


def shrink(seed: int, outcome: Outcome) -> Outcome:
    """The fewest events that still end one of the same promises in silence."""
    for size in range(1, len(outcome.steps)):
        for steps in itertools.combinations(outcome.steps, size):
            if set(steps) != {"work"}:
                shorter = play(seed, list(steps))
                if {breach.promise for breach in shorter.silent} & {breach.promise for breach in outcome.silent}:
                    return shorter
    return outcome


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", default="0:20", metavar="A:B", help="from A up to, and without, B")
    parser.add_argument("--play", metavar="'EVENT; EVENT'", help="play these events, and print status() too")
    parser.add_argument("--no-shrink", action="store_true")
    options, counts = parser.parse_args(), Counter[str]()
    seeds = range(*map(int, options.seeds.split(":")))
    on_server(f"CREATE ROLE {OWNER}", f"CREATE ROLE {HEIR}", f"CREATE DATABASE {TEMPLATE} OWNER {OWNER} TEMPLATE template0")
    try:
        on_server("SET community_core.modules = 'none'; CREATE EXTENSION community_core", database=TEMPLATE)
        play(seeds.start, [])
        for seed in seeds:
            outcome = play(seed, [step.strip() for step in options.play.split(";")] if options.play else draw(seed))
            verdict = "SILENT" if outcome.silent else "named" if outcome.broken else "kept"
            counts.update({verdict: 1, "played": len(outcome.steps), "refused": len(outcome.refusals)})
            if not any(map(is_harsh, outcome.steps)):
                counts.update({"ordinary": 1, "ordinary and kept": int(verdict == "kept")})
            if outcome.silent and not options.no_shrink:
                outcome = shrink(seed, outcome)
            print(f"{seed} {verdict} ({', '.join(outcome.traits)}): {'; '.join(outcome.steps)}", flush=True)
            for line in outcome.silent + [("refused", text) for text in outcome.refusals] + (outcome.warnings if options.play else []):
                print("    " + ": ".join(line))
    finally:
        on_server(f"DROP DATABASE IF EXISTS {DATABASE} WITH (FORCE)", f"DROP DATABASE {TEMPLATE}", f"DROP ROLE {OWNER}, {HEIR}")
    print(f"{counts['played']} events were played, and {counts['refused']} refused")
    print(f"{len(seeds)} lives: {counts['kept']} kept, {counts['named']} named, {counts['SILENT']} silent")
    print(f"{counts['ordinary and kept']} of the {counts['ordinary']} lives without a harsh event kept every promise")
    # Refusing or warning of everything would end the silence too. The shares need enough lives.
    is_usable = counts["ordinary and kept"] >= 0.4 * counts["ordinary"] and counts["refused"] <= 0.01 * counts["played"]
    return 1 if counts["SILENT"] or len(seeds) >= 100 and not is_usable else 0


if __name__ == "__main__":
    raise SystemExit(main())

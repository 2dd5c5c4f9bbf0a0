#!/usr/bin/env python3
"""Simulates the first year of a community, and prints how often members see a right average of their group.

usage: benches/first_year.py SALARIES.csv [SEEDS]        10 seeds by default

The file needs the columns level (EN, MI, SE or EX), title and salary. Scores are generated. The command uses a
database of its own on the server that PGHOST and PGUSER name. docs/details/benchmark-privacy.md describes the year.
"""

import csv
import json
import os
import random
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path
from statistics import fmean
from typing import NamedTuple

K = 5
DAYS_PER_STEP = 6
DAYS = range(0, 361, DAYS_PER_STEP)
READING_DAYS = range(90, 361, 18)
LEVELS = ["EN", "MI", "SE", "EX"]
CLOCK = Path(__file__).resolve().parent.parent / "pgrx-tests/engines/benchmark/clock.sql"
DATABASE = f"first_year_{os.getpid()}"

SCORE_EDGES = (0, 20, 40, 60, 80, 100)
SALARY_EDGES = tuple(1000 * edge for edge in (20, 30, 45, 65, 90, 120, 150, 190, 240, 300, 400, 600))
DOUBLING_EDGES = tuple(25_000 * 2**power for power in range(6))


class Person(NamedTuple):
    level: int
    field: int
    true_value: int
    entered_value: int


class Site(NamedTuple):
    """A site uses a bracket view if it has edges, and a benchmark otherwise."""

    name: str
    values: str
    people: int
    dimensions: int
    edges: tuple[int, ...] = ()


SITES = [
    *(Site("bracket view", "scores", people, 2, SCORE_EDGES) for people in (20, 100)),
    *(Site("bracket view", "salaries", people, 2, SALARY_EDGES) for people in (20, 100)),
    Site("bracket view, doubling edges", "salaries", 100, 2, DOUBLING_EDGES),
    *(
        Site("benchmark", values, people, dimensions)
        for people, dimensions in ((100, 1), (100, 2), (400, 2))
        for values in ("scores", "salaries")
    ),
]

# Maps a day to the people who change on it, by id. None is a withdrawal.
History = dict[int, dict[int, Person | None]]
Group = tuple[int | None, int | None]


def read_salaries(path: str) -> list[Person]:
    titles: dict[str, int] = {}
    people = []
    with open(path, newline="", encoding="utf-8") as file:
        for row in csv.DictReader(file):
            field = titles.setdefault(row["title"], len(titles))
            salary = round(float(row["salary"]))
            people.append(Person(LEVELS.index(row["level"]), field, salary, salary))
    return people


def as_score(value: float) -> int:
    return min(100, max(0, round(value)))


def draw_scorer(rng: random.Random) -> Person:
    level = rng.choices(range(4), [4, 3, 2, 1])[0]
    field = rng.choices(range(5), [5, 4, 3, 2, 1])[0]
    score = as_score(rng.gauss(32 + 8 * level + (0, 6, -6, 3, -3)[field], 18))
    return Person(level, field, score, score)


def changes_of(person: Person, site: Site, rng: random.Random) -> Iterator[tuple[int, Person | None]]:
    """Yields each day on which the person joins, changes or withdraws."""
    is_salary = site.values == "salaries"
    joined_on = 0 if rng.random() < 0.2 else rng.choice(DAYS[1:])
    level, field, value, entered = person
    corrected_on = None
    previous = None

    def happens(day: int, monthly_share: float) -> bool:
        return day > joined_on and rng.random() < monthly_share * DAYS_PER_STEP / 30

    for day in range(joined_on, DAYS.stop, DAYS_PER_STEP):
        if happens(day, 0.01):
            yield day, None
            return
        if happens(day, 0.015):
            level = min(level + 1, 3)
        is_updated = happens(day, 0.08 if is_salary else 0.25)
        if is_updated:
            value = round(value * rng.lognormvariate(0.06, 0.05)) if is_salary else as_score(value + rng.gauss(3, 6))
        if is_updated or day == corrected_on:
            entered = value

        if is_salary and (is_updated or day == joined_on) and rng.random() < 0.01:
            mistyped = round(value * rng.choice([10, 10, 100, 1000, 0.001]))
            corrected_on = day + DAYS_PER_STEP * rng.randint(1, 5) if rng.random() < 0.8 else None
            # The CHECK constraint of the guide refuses other amounts, and the person then types the right one.
            if 5_000 <= mistyped <= 800_000:
                entered = mistyped

        current = Person(level, field, value, entered)
        if current != previous:
            yield day, current
        previous = current


def draw_history(site: Site, salaries: list[Person], seed: int) -> History:
    rng = random.Random(seed)
    history: History = {day: {} for day in DAYS}
    for person_id in range(site.people):
        person = rng.choice(salaries) if site.values == "salaries" else draw_scorer(rng)
        for day, changed in changes_of(person, site, rng):
            history[day][person_id] = changed
    return history


def create_call(site: Site) -> str:
    common = f"'shown', 'members', 'id', 'amount', 'consents', dimensions => ARRAY{['level', 'field'][: site.dimensions]}"
    if site.edges:
        return f"create_bracket_view({common}, edges => ARRAY{list(site.edges)})"
    if site.values == "scores":
        return f"benchmark_table({common}, minimum => 0, maximum => 100)"
    return f"benchmark_table({common})"


def statements(site: Site, history: History, seed: int) -> Iterator[str]:
    """Yields the SQL of one year, which prints the published rows as one line of JSON for each reading."""
    yield "CREATE TABLE members (id integer PRIMARY KEY, level integer, field integer, amount integer, consents boolean)"
    yield f"SET seed = {1 / (seed + 1)}"
    for day, changes in history.items():
        for person_id, person in changes.items():
            if person is None:
                yield f"UPDATE members SET consents = false WHERE id = {person_id}"
            else:
                yield f"""INSERT INTO members VALUES ({person_id}, {person.level}, {person.field}, {person.entered_value}, true)
                          ON CONFLICT (id) DO UPDATE SET level = excluded.level, amount = excluded.amount"""
        if day == 0:
            yield f"DO $$ BEGIN PERFORM community_core.{create_call(site)}; END $$"
        elif not site.edges:
            yield f"CALL refresh('{DAYS_PER_STEP} days', 'shown')"
        if day in READING_DAYS:
            yield "SELECT coalesce(jsonb_agg(shown), '[]') FROM shown"

    yield "DROP VIEW shown" if site.edges else "SELECT community_core.drop_benchmark('shown')"
    yield "DROP TABLE members"


def judge(site: Site, people: list[Person], reading: str) -> Counter[str]:
    """Counts the members of groups of at least K, those who see their average, and those who see a right one."""
    averages = {(row["level"], row.get("field")): row["average"] for row in json.loads(reading)}
    groups: dict[Group, list[int]] = defaultdict(list)
    for person in people:
        groups[person.level, None].append(person.true_value)
        if site.dimensions == 2:
            groups[None, person.field].append(person.true_value)
            groups[person.level, person.field].append(person.true_value)

    members: Counter[str] = Counter()
    for group, values in groups.items():
        if len(values) < K:
            continue
        members["all"] += len(values)
        if group in averages:
            members["shown"] += len(values)
            truth = fmean(values)
            if abs(averages[group] - truth) <= (5 if site.values == "scores" else 0.1 * truth):
                members["right"] += len(values)
    return members


def simulate(site: Site, salaries: list[Person], seed: int) -> Counter[str]:
    history = draw_history(site, salaries, seed)
    readings = iter(psql(DATABASE, ";\n".join(statements(site, history, seed))).splitlines())

    present: dict[int, Person | None] = {}
    members: Counter[str] = Counter()
    for day, changes in history.items():
        present |= changes
        if day in READING_DAYS:
            members += judge(site, [person for person in present.values() if person], next(readings))
    return members


def psql(database: str, script: str) -> str:
    settings = "SET jit = off; SET synchronous_commit = off; SET client_min_messages = error;"
    command = ["psql", "-qXAt", "-v", "ON_ERROR_STOP=1", "-d", database]
    return subprocess.run(command, input=settings + script, stdout=subprocess.PIPE, text=True, check=True).stdout


def percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.0f} %" if whole else "none"


def main(path: str, seeds: str = "10") -> None:
    salaries = read_salaries(path)
    psql("postgres", f"CREATE DATABASE {DATABASE}")
    try:
        psql(DATABASE, "SET community_core.modules = 'none'; CREATE EXTENSION community_core;" + CLOCK.read_text())
        print("| set-up | values | people | dimensions | shown | right |\n|---|---|---|---|---|---|")
        for site in SITES:
            members: Counter[str] = Counter()
            for seed in range(int(seeds)):
                members += simulate(site, salaries, seed)
            shown = percent(members["shown"], members["all"])
            right = percent(members["right"], members["shown"])
            print(f"| {site.name} | {site.values} | {site.people} | {site.dimensions} | {shown} | {right} |", flush=True)
    finally:
        psql("postgres", f"DROP DATABASE {DATABASE} WITH (FORCE)")


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])

"""Reads the actions and rules of a module from common.sql and <module>.sql.

Blank lines separate the blocks of a file. The first line of a block says how its statements are used:

    -- Setup                 They run once.
    -- Each round            They run before each round.
    -- Action WEIGHT: NAME   The first statement lists candidates. The others run in one transaction for a random
                             candidate, whose columns they use as :column. The caller is the account in the column
                             `me`, the database's owner if that is 'owner', or the service without that column.
    -- Never: NAME           The query must return no row. The table last_status has the rows of status().
    -- Hidden: NAME          The first query runs as each person. It must return no row that the second query, which
                             runs as the owner, returns for that person as :me.

In an action, :n is a random number, :key a new string, :other a random account, and {a,b} one of these words.
"""
import re
from dataclasses import dataclass
from pathlib import Path

HEADING = re.compile(r"-- (?P<kind>Setup|Each round|Action|Never|Hidden)(?: (?P<weight>[\d.]+))?(?:: (?P<name>.+))?")


@dataclass(frozen=True)
class Block:
    kind: str
    name: str
    weight: float
    statements: list[str]


def read_blocks(file_stem: str) -> list[Block]:
    _description, *paragraphs = Path(__file__).with_name(f"{file_stem}.sql").read_text().strip().split("\n\n")
    blocks = []
    for paragraph in paragraphs:
        first_line, _, sql = paragraph.partition("\n")
        heading = HEADING.fullmatch(first_line)
        if heading is None:
            raise ValueError(f"{file_stem}.sql has an unknown heading: {first_line}")
        blocks.append(Block(heading["kind"], heading["name"] or "", float(heading["weight"] or 0), sql.split(";\n")))
    return blocks


class Scenario:
    def __init__(self, module: str) -> None:
        self.blocks = read_blocks("common") + read_blocks(module)

    def of_kind(self, kind: str) -> list[Block]:
        return [block for block in self.blocks if block.kind == kind]

"""Arranges the result of `revert_changes` as the preview shows it."""

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass, field

from django.utils.text import capfirst

from ..undo import RevertLine
from .feed import ShownChange
from .names import label_of, person_of

PARTIAL = "partial"
# The beginning of a confirmation, which continues with a table.
INEXACT = "inexact "
# The confirmation that the admin itself adds, in undo.py.
EMPTIED = "empty references"
WRITTEN = ("reverted", "partly reverted")
# The outcome of a line that describes no row, and offers to leave its table alone.
SKIPPABLE = "can be skipped"
MOST_KEYS = 10
MOST_OPEN_GROUPS = 5
# A later release of the extension may add outcomes, which are then shown without an explanation.
EXPLANATIONS = {
    "changed since": "Somebody has changed this again.",
    "deleted since": "The row no longer exists.",
    "value taken": "Another row now has a value that must be unique.",
    "still referenced": "Other rows refer to it. If their table is not audited, delete or change them, and try again.",
    "parent missing": "It would refer to a deleted row.",
    "check violated": "The former value violates a constraint.",
    "erased": "It refers to an erased person or row, or its own values were erased from the log.",
    "erasure waiting": "It belongs to a deleted person. If that deletion was a mistake, revert it first.",
    "consent": "It concerns a person's consent or a match.",
    "person": "Deleting the row would erase a person's data.",
    "not audited": "The table is no longer audited.",
    "stays with parent": "It belongs to a row that stays.",
    "stays with transaction": "The change that the request was about cannot be undone.",
    "inexact": "Its former state cannot be restored exactly, for the reason below.",
    # The admin itself adds this one, in undo.py.
    "reference emptied": "It is restored without its reference to a deleted row.",
}


def stays(line: RevertLine) -> bool:
    return line.confirm_with == PARTIAL


def is_emptied(line: RevertLine) -> bool:
    """Checks whether the line lists the references that are NULL in a restored row."""
    return line.action == "restore" and stays(line) and bool(line.columns)


@dataclass
class OutcomeGroup:
    """The lines of one table that have the same outcome."""

    table: str
    outcome: str
    lines: list[RevertLine] = field(default_factory=list)

    def label(self) -> str:
        return label_of(self.table)

    def explanation(self) -> str:
        return EXPLANATIONS.get(self.outcome, "")

    def stays(self) -> bool:
        return stays(self.lines[0])

    def needs_confirmation(self) -> bool:
        return any(line.confirm_with for line in self.lines)

    def rows(self) -> str:
        """Returns the number of rows and their keys. A row has a line for each transaction that changed it."""
        keys = list(dict.fromkeys(line.key for line in self.lines if line.key is not None))
        count = len(keys) + sum(line.key is None for line in self.lines)
        listed = ", ".join(keys[:MOST_KEYS]) + (", …" if len(keys) > MOST_KEYS else "")
        plural = "" if count == 1 else "s"
        return f"{count} row{plural}" + (f" (key{plural} {listed})" if listed else "")

    def columns(self) -> list[str]:
        return sorted({column for line in self.lines for column in line.columns})

    def later_people(self) -> list[str]:
        origins = dict.fromkeys((line.later_actor, bool(line.later_context)) for line in self.lines if line.later_entry)
        return list(dict.fromkeys(person_of(*origin).name for origin in list(origins)[:MOST_KEYS]))


def group_by_outcome(lines: list[RevertLine]) -> list[OutcomeGroup]:
    groups: dict[tuple[str, str], OutcomeGroup] = {}
    for line in lines:
        if line.outcome != SKIPPABLE:
            groups.setdefault((line.table_name, line.outcome), OutcomeGroup(line.table_name, line.outcome)).lines.append(line)
    return list(groups.values())


def fold_groups(groups: list[OutcomeGroup]) -> tuple[list[OutcomeGroup], list[OutcomeGroup]]:
    """Returns the groups to show and those to collapse, so that a preview of many models keeps its button in sight."""
    if len(groups) <= MOST_OPEN_GROUPS:
        return groups, []
    return [group for group in groups if group.needs_confirmation()], [group for group in groups if not group.needs_confirmation()]


def confirmations_of(lines: list[RevertLine], details: Sequence[str] = ()) -> dict[str, str]:
    """Returns the label of a checkbox for each confirmation that the lines need. `details` come from `explain_inexact`."""
    items = dict.fromkeys(line.confirm_with for line in lines if line.confirm_with)
    return {item: label_of_confirmation(item, details) for item in items}


def label_of_confirmation(item: str, details: Sequence[str]) -> str:
    if item.startswith(INEXACT):
        reasons = [capfirst(line.removeprefix(f"{item}: ")) for line in details if line.startswith(f"{item}: ")]
        subject = capfirst(label_of(item.removeprefix(INEXACT)))
        return " ".join([f"{subject}: the result can differ from the former state, and I will check it.", *reasons])
    if item == PARTIAL:
        return (
            "Some changes stay. I have checked that the others are correct on their own, which half of a money transfer "
            "would not be. A count or a balance that stays must be recalculated, and the database's triggers can "
            "still change what stays."
        )
    if item == EMPTIED:
        return (
            "Some rows return with an empty reference. I have checked that they may be kept, and that this does not show "
            "them to more people, as it would for a private post that loses its group."
        )
    if item.startswith("tree "):
        return (
            f"The restored positions in {item.removeprefix('tree ')} do not fit the other nodes. I will rebuild the tree "
            "before it is used again, for example with rebuild() of django-mptt or fix_tree() of treebeard."
        )
    if item.endswith((" consent", " consents")):
        return (
            f"This restores {item}, and I know that none of these people has withdrawn since. The log cannot show a "
            "withdrawal that changed nothing, nor who acted if no user was signed in."
        )
    return item


def fingerprint_of_overwritten(changes: list[ShownChange], table: str, key: str) -> str:
    """Identifies the values that a restore replaces. The new values are left out, because timestamps differ in each run."""
    of_row = [change for change in changes if (change.table_name, change.key) == (table, key)]
    replaced = [[change.operation, [(column.name, column.old) for column in change.columns()]] for change in of_row]
    return hashlib.sha256(json.dumps(replaced).encode()).hexdigest()


def fingerprint_of_staying(lines: list[RevertLine]) -> str:
    """Identifies what stays or is emptied, in a form that is short enough for a hidden field."""
    unreverted = [line for line in lines if line.confirm_with in (PARTIAL, EMPTIED)]
    staying = sorted(json.dumps([line.table_name, line.key, line.action, line.columns]) for line in unreverted)
    return hashlib.sha256("".join(staying).encode()).hexdigest() if staying else ""

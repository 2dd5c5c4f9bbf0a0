"""Arranges changes as a page shows them."""

from collections import Counter
from dataclasses import dataclass, field

from .bookkeeping import changes_only_bookkeeping
from .feed import ShownChange
from .names import Person, RowId, names_of_rows, person_of

# Limits the size of a page, because one bulk entry can hold any number of rows.
MOST_LINES = 200
# A table gets this many lines even beyond that limit, so that a parent is not hidden by its many children.
FEWEST_LINES_OF_TABLE = 5
LONGEST_INLINE_TEXT = 80


@dataclass
class ShownValue:
    text: str | None
    # The name of the row that a foreign key references. `name_referenced_rows` sets it.
    row_name: str = ""


@dataclass
class ShownColumn:
    name: str
    old: ShownValue
    new: ShownValue

    def is_long(self) -> bool:
        """A long text is shown below its column's name, and its new value below the old one."""
        return any(len(text) > LONGEST_INLINE_TEXT or "\n" in text for text in (self.old.text or "", self.new.text or ""))


@dataclass
class Line:
    change: ShownChange
    columns: list[ShownColumn]
    row_name: str = ""
    # `offer_restores` sets it.
    can_restore: bool = False


@dataclass
class Action:
    """The changes of one request. Outside a request, those of one transaction."""

    id: object
    # A login changes the actor in the middle of a request.
    people: list[Person] = field(default_factory=list)
    contexts: list[str] = field(default_factory=list)
    lines: list[Line] = field(default_factory=list)
    lines_left_out: int = 0
    lines_by_table: Counter[str] = field(default_factory=Counter)
    # The newest change that was not erased. The button Undo needs one.
    undoable: ShownChange | None = None

    def is_full_for(self, table: str) -> bool:
        return len(self.lines) >= MOST_LINES and self.lines_by_table[table] >= FEWEST_LINES_OF_TABLE

    def is_bookkeeping(self) -> bool:
        return not self.lines_left_out and all(changes_only_bookkeeping(line.change) for line in self.lines)


def group_by_request(using: str, changes: list[ShownChange]) -> list[Action]:
    people = {origin: person_of(*origin) for origin in {(change.actor, bool(change.context)) for change in changes}}
    newest_changes: dict[RowId, ShownChange | None] = {}
    actions: dict[object, Action] = {}
    for change in changes:
        action = actions.setdefault(change.action_id(), Action(change.action_id()))
        person = people[change.actor, bool(change.context)]
        if person not in action.people:
            action.people.append(person)
        if action.undoable is None and change.has_values():
            action.undoable = change
        if action.is_full_for(change.table_name):
            action.lines_left_out += 1
            continue
        action.lines_by_table[change.table_name] += 1
        if change.context and change.context not in action.contexts:
            action.contexts.append(change.context)
        # The newest change names the row, so a DELETE also names the row's earlier updates.
        newest_changes.setdefault((change.table_name, change.key), change)
        columns = [ShownColumn(name, ShownValue(old), ShownValue(new)) for name, old, new in change.shown_columns()]
        action.lines.append(Line(change, columns))

    names = names_of_rows(using, newest_changes)
    for action in actions.values():
        for line in action.lines:
            line.row_name = names[line.change.table_name, line.change.key]
    return list(actions.values())
